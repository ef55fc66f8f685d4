using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Gateway.Rpc;

/// <summary>Reads the text forms of requests; a wrong one is INVALID_ARGUMENT with a sentence.</summary>
internal static class RequestValues
{
    /// <summary>Digits of the id of a W3C trace.</summary>
    private const int CorrelationIdLength = 32;

    private const int MaxBatch = 50;
    private const int DefaultPageSize = 100;

    public static Did Did(string text) => Protocol.Keys.Did.TryParse(text, out var did)
        ? did
        : throw ErrorReason.InvalidArgument.Because("a DID is did:vivim:b… or did:key:z6Mk… (Ed25519)");

    public static Did RegisteredDid(string text) => Did(text) is { Method: DidMethod.Vivim } did
        ? did
        : throw ErrorReason.InvalidArgument.Because("a did:vivim is needed here, not a did:key");

    /// <summary>The DIDs of a batch read.</summary>
    public static List<Did> Batch(IReadOnlyCollection<string> texts, Func<string, Did> parse) => texts.Count is 0 or > MaxBatch
        ? throw ErrorReason.InvalidArgument.Because($"a batch has 1 to {MaxBatch} DIDs, not {texts.Count}")
        : [.. texts.Select(parse)];

    /// <summary>The size of a page; 100 unless the caller says otherwise.</summary>
    public static int PageSize(uint wanted, int largest) => wanted > largest
        ? throw ErrorReason.InvalidArgument.Because($"this page has at most {largest} items")
        : wanted == 0 ? DefaultPageSize : (int)wanted;

    public static Hash256 Hash(string text) => new(Hex(text, "an id", Hash256.Size));

    /// <summary>Exactly <paramref name="size"/> bytes, as hexadecimal digits.</summary>
    /// <param name="what">Names the value in the error.</param>
    public static byte[] Hex(string text, string what, int size) =>
        text.Length == size * 2 && text.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(text)
            : throw ErrorReason.InvalidArgument.Because($"{what} is {size * 2} hexadecimal digits");

    /// <summary>A name that the caller chooses.</summary>
    /// <param name="field">As the request calls it.</param>
    public static string Name(string text, string field, int maxLength) =>
        ChosenName.IsValid(text, maxLength)
            ? text
            : throw ErrorReason.InvalidArgument.Because($"{field} has {ChosenName.FormOf(maxLength)}");

    /// <summary>The id of a call, or nothing.</summary>
    public static string CorrelationId(string text) =>
        text.Length == 0 || (text.Length == CorrelationIdLength && text.All(char.IsAsciiHexDigitLower))
            ? text
            : throw ErrorReason.InvalidArgument.Because($"a correlation id is {CorrelationIdLength} hexadecimal digits");

    public static EventCursor Cursor(string text)
    {
        if (text.Length == 0) return default;
        try
        {
            return EventCursor.Parse(text);
        }
        catch (FormatException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }
}
