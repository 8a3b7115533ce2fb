package io.whorl.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** Tests that the BOM manages the versions of Whorl's artifacts and of nothing else. */
class BomTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

    @Test
    void the_bom_inherits_and_imports_no_versions() throws Exception {
        assertThat(select("extensions/bom", "/project/parent")).isEmpty();
        assertThat(select("extensions/bom", "//dependency/scope")).isEmpty();
        assertThat(select("extensions/bom", "//dependency/groupId")).containsOnly("io.whorl");
    }

    @Test
    void the_bom_has_the_version_of_the_project() throws Exception {
        assertThat(select("extensions/bom", "/project/version")).hasSize(1).isEqualTo(select(".", "/project/version"));
        assertThat(select("extensions/bom", "//dependency/version")).containsOnly("${project.version}");
    }

    @Test
    void the_bom_lists_every_published_library() throws Exception {
        List<String> published = new ArrayList<>();
        String examples = select(".", "/project/properties/whorl.examples").get(0);
        for (String entry : select(".", "/project/modules/module")) {
            String module = entry.replace("${whorl.examples}", examples);
            // The format check has no code. The command line and the server are programs, not libraries.
            if (!List.of("pom-format.xml", "extensions/bom", "extensions/cli", "extensions/server")
                    .contains(module)) {
                published.addAll(select(module, "/project[not(properties/maven.deploy.skip)]/artifactId"));
            }
        }

        assertThat(select("extensions/bom", "//dependency/artifactId")).containsExactlyInAnyOrderElementsOf(published);
    }

    private static List<String> select(String module, String path) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(ROOT.resolve(module).resolve("pom.xml").toFile());
        NodeList nodes = (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, pom, XPathConstants.NODESET);
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            texts.add(nodes.item(i).getTextContent().strip());
        }
        return texts;
    }
}
