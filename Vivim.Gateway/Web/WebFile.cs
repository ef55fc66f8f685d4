using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Net.Http.Headers;
using Vivim.Protocol;

namespace Vivim.Gateway.Web;

/// <summary>One built file of the web app, in memory. The build stores it compressed by Brotli, as NAME.br.</summary>
internal sealed class WebFile
{
    private const string BrotliExtension = ".br";
    private const int MaxBytes = 16 << 20;

    private static readonly FileExtensionContentTypeProvider ContentTypes = new();

    private readonly byte[] stored;
    private readonly bool isCompressed;
    private readonly Lazy<byte[]> plain;
    private readonly string contentType;
    private readonly EntityTagHeaderValue tag;

    /// <summary>Reads the file, so that an upgrade on the disk does not change what a running node serves.</summary>
    /// <param name="root">The folder of the app.</param>
    public WebFile(string root, string file)
    {
        var relative = Path.GetRelativePath(root, file).Replace(Path.DirectorySeparatorChar, '/');
        isCompressed = relative.EndsWith(BrotliExtension, StringComparison.Ordinal);
        UrlPath = "/" + (isCompressed ? relative[..^BrotliExtension.Length] : relative);
        stored = RegularFile.Read(file, MaxBytes);
        plain = new Lazy<byte[]>(() => isCompressed ? Decompress(stored) : stored);
        contentType = ContentTypeOf(UrlPath);
        tag = new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(SHA256.HashData(stored))}\"", isWeak: true);
    }

    /// <summary>The path under which browsers ask for the file.</summary>
    public string UrlPath { get; }

    /// <summary>Answers with the file, compressed if the caller accepts that.</summary>
    public IResult Serve(HttpContext http)
    {
        var sendsBrotli = isCompressed
            && http.Request.GetTypedHeaders().AcceptEncoding.Any(coding => coding.Value == "br" && coding.Quality is not 0);
        var headers = http.Response.Headers;
        if (sendsBrotli) headers.ContentEncoding = "br";
        headers.Vary = HeaderNames.AcceptEncoding;
        // An asset has a hash of its bytes in its name.
        var isAsset = UrlPath.StartsWith("/assets/", StringComparison.Ordinal);
        headers.CacheControl = isAsset ? "max-age=31536000, immutable" : "no-cache";
        return TypedResults.Bytes(sendsBrotli ? stored : plain.Value, contentType, entityTag: tag);
    }

    private static string ContentTypeOf(string path)
    {
        if (!ContentTypes.TryGetContentType(path, out var type)) return "application/octet-stream";
        return type.StartsWith("text/", StringComparison.Ordinal) ? $"{type}; charset=utf-8" : type;
    }

    private static byte[] Decompress(byte[] compressed)
    {
        using var source = new BrotliStream(new MemoryStream(compressed), CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        source.CopyTo(bytes);
        return bytes.ToArray();
    }
}
