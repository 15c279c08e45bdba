// Renders the Mermaid diagrams of a page. The theme's own renderer would load Mermaid from another host.
mermaid.initialize({ startOnLoad: false, theme: "neutral" });
mermaid.run({ querySelector: ".diagram" });
