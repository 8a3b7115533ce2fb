package io.whorl.internal.register;

import io.whorl.core.feature.register.RegisterPage;
import io.whorl.core.feature.register.RegisterPage.ScannedRegister;
import io.whorl.core.feature.register.RegisterRange;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.scan.PageFetcher;
import io.whorl.internal.scan.ScanBounds;
import io.whorl.internal.scan.ScanPosition;
import java.util.Optional;

/** Fetches one page of a scan of registers. Both keys and values count toward the size of the page. */
final class RegisterPageFetcher extends PageFetcher<ScannedRegister, RegisterPage> {
    private final RegisterScanSource<?, ?> source;
    private final boolean withValues;

    RegisterPageFetcher(RegisterScanSource<?, ?> source, ScanBounds bounds, int limit, boolean withValues) {
        super(source, bounds, limit);
        this.source = source;
        this.withValues = withValues;
    }

    @Override
    protected RequestSender<RegisterPage> request(ScanPosition start, int maxKeys, long timeoutNanos) {
        RegisterRange range = new RegisterRange(bounds().from(), start.from(), maxKeys, withValues);
        return source.ops().withTimeout(timeoutNanos).scanSender(start.partition(), range);
    }

    @Override
    protected Optional<ScanPosition> add(RegisterPage response, ScanPosition start, int maxKeys) {
        for (ScannedRegister register : response.registers()) {
            entries().add(register);
            addBytes(register.key().length + (withValues ? register.value().length : 0));
            if (isFull()) {
                return Optional.of(source.behind(start.partition(), register.key(), false));
            }
        }
        return Optional.ofNullable(response.upTo()).map(key -> source.behind(start.partition(), key, false));
    }
}
