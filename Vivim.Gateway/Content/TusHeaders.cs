using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Content;

/// <summary>Decodes the headers of a tus request. Each member refuses a malformed header with INVALID_ARGUMENT.</summary>
internal sealed partial class TusHeaders(IHeaderDictionary headers)
{
    /// <summary>Begins the Upload-Concat header of an upload that joins others.</summary>
    public const string Final = "final;";

    private const int MaxMetadataLength = 2_048;

    private static readonly Dictionary<string, HashAlgorithmName> Algorithms = new(StringComparer.Ordinal)
    {
        ["sha1"] = HashAlgorithmName.SHA1,
        ["sha256"] = HashAlgorithmName.SHA256,
    };

    /// <summary>The names of the algorithms that <see cref="Checksum"/> accepts.</summary>
    public static IEnumerable<string> ChecksumNames => Algorithms.Keys;

    /// <summary>The bytes of the whole upload.</summary>
    public long Length => Number("Upload-Length");

    /// <summary>The position in the upload of the body's first byte.</summary>
    public long Offset => Number("Upload-Offset");

    /// <summary>Empty if the header is absent.</summary>
    public string Metadata => Text("Upload-Metadata") is var text
        && (text.Length == 0 || (text.Length <= MaxMetadataLength && text.Split(',').All(MetadataPair().IsMatch)))
            ? text
            : throw ErrorReason.InvalidArgument.Because(
                $"Upload-Metadata is pairs of key and base64, in at most {MaxMetadataLength} characters");

    /// <summary>Empty if the header is absent.</summary>
    public string Concat => Text("Upload-Concat") is var text && ConcatForm().IsMatch(text)
        ? text
        : throw ErrorReason.InvalidArgument.Because("Upload-Concat is 'partial', or 'final;' and URLs");

    /// <summary>The ids of the uploads that a final upload joins. Null for any other upload.</summary>
    public List<string>? Pieces => Concat.StartsWith(Final, StringComparison.Ordinal)
        ? [.. Concat[Final.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(url => url.Split('/')[^1])]
        : null;

    /// <summary>The body's hash as base64. Null if the header is absent.</summary>
    public (HashAlgorithmName Name, string Value)? Checksum => Text("Upload-Checksum").Split(' ') switch
    {
        [""] => null,
        [var name, var value] when Algorithms.TryGetValue(name, out var algorithm) => (algorithm, value),
        _ => throw ErrorReason.InvalidArgument.Because($"Upload-Checksum is {string.Join(" or ", ChecksumNames)}, a space, and base64"),
    };

    private string Text(string name) => headers[name].ToString();

    private long Number(string name) => long.TryParse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw ErrorReason.InvalidArgument.Because($"send the header {name} with a number of bytes");

    [GeneratedRegex(@"^ ?[!-~]+( [A-Za-z0-9+/=]*)?\z", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex MetadataPair();

    [GeneratedRegex(@"^(partial|final;[ -~]+)?\z", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex ConcatForm();
}
