using System.Xml;

namespace Vivim.Cli.Load;

/// <summary>
/// Reads GEXF and GraphML. Both give an edge as an element with the attributes <c>source</c> and <c>target</c>.
/// </summary>
internal static class XmlGraph
{
    private static readonly XmlReaderSettings Settings = new() { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null };

    public static bool IsXml(string sample) =>
        Array.Exists(["<?xml", "<gexf", "<graphml"], start => sample.AsSpan().TrimStart().StartsWith(start));

    /// <returns>The name of the format.</returns>
    /// <exception cref="InvalidDataException">The text is no such graph.</exception>
    public static string Read(BoundedReader text, GraphBuilder graph)
    {
        try
        {
            using var xml = XmlReader.Create(text, Settings);
            xml.MoveToContent();
            var format = xml.LocalName switch
            {
                "gexf" => "GEXF",
                "graphml" => "GraphML",
                _ => throw new InvalidDataException("it is XML, but neither GEXF nor GraphML: export its edges as CSV"),
            };
            ReadEdges(xml, text, graph);
            return format;
        }
        catch (XmlException e)
        {
            throw new InvalidDataException($"its XML is damaged, cut short, or not in UTF-8: {e.Message}", e);
        }
    }

    private static void ReadEdges(XmlReader xml, BoundedReader text, GraphBuilder graph)
    {
        while (xml.Read())
        {
            if (xml.NodeType != XmlNodeType.Element) continue;
            var line = ((IXmlLineInfo)xml).LineNumber;
            text.BeginRecord(line);
            if (xml.LocalName == "graph" && xml.Depth == 1 && (xml["edgedefault"] ?? xml["defaultedgetype"]) != "directed")
            {
                graph.NoteUndirected();
            }

            if (xml.LocalName != "edge") continue;
            if (xml["source"] is not { Length: > 0 } source || xml["target"] is not { Length: > 0 } target)
            {
                throw new InvalidDataException($"line {line} has an edge without a source or a target");
            }

            if (xml["type"] is "undirected" or "mutual" || xml["directed"] == "false") graph.NoteUndirected();
            graph.Add(source, target, line);
        }
    }
}
