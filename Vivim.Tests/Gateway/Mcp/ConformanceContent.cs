using ModelContextProtocol.Protocol;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The content that the conformance tools, prompts and resources share.</summary>
internal static class ConformanceContent
{
    /// <summary>One black pixel.</summary>
    public static readonly byte[] Png = Convert.FromBase64String(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg==");

    /// <summary>Two samples of silence.</summary>
    public static readonly byte[] Wav = Convert.FromBase64String(
        "UklGRigAAABXQVZFZm10IBAAAAABAAEAQB8AAIA+AAACABAAZGF0YQQAAAAAAAAA");

    public static TextContentBlock CreateText(string text) => new() { Text = text };

    public static ImageContentBlock CreateImage() => ImageContentBlock.FromBytes(Png, "image/png");

    public static EmbeddedResourceBlock Embed(string uri, string mimeType, string text) =>
        new() { Resource = new TextResourceContents { Uri = uri, MimeType = mimeType, Text = text } };
}
