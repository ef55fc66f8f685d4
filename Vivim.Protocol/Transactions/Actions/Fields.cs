using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>
/// Reads the fields of an action. Each method throws <see cref="MalformedException"/>, which <see cref="Read"/> makes a refusal.
/// </summary>
internal static class Fields
{
    /// <summary>The longest label value or anchor kind, in bytes.</summary>
    public const int MaxWordBytes = 32;

    /// <summary>The longest reason, in bytes.</summary>
    public const int MaxReasonBytes = 200;

    public static Refusal? Read(Func<TransactionAction> read, out TransactionAction? action)
    {
        try
        {
            action = read();
            return null;
        }
        catch (MalformedException e)
        {
            action = null;
            return Refusal.Malformed(e.Message);
        }
    }

    public static Hash256 Hash(ByteString bytes, string what) =>
        bytes.Length == Hash256.Size ? new Hash256(bytes.Span) : throw new MalformedException($"{what} has {Hash256.Size} bytes");

    public static Did Person(string text, string what) =>
        Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim ? did : throw new MalformedException($"{what} is not a did:vivim");

    public static Did[] Mentions(IReadOnlyList<string> texts) =>
        texts.Count <= PostAction.MaxMentions && texts.Distinct().Count() == texts.Count
            ? [.. texts.Select(mention => Person(mention, "a mention"))]
            : throw new MalformedException($"a post has at most {PostAction.MaxMentions} mentions, and none twice");

    public static PublicKey Key(string text, string what) =>
        Did.TryParseKey(text, out var key) ? key : throw new MalformedException($"{what} is not a did:key");

    public static Signature Signature(ByteString bytes, string what) => bytes.Length == Keys.Signature.Size
        ? new Signature(bytes.Span)
        : throw new MalformedException($"{what} has {Keys.Signature.Size} bytes");

    public static ulong Amount(ulong units) => units is > 0 and <= TokenAmount.MaxSupply
        ? units
        : throw new MalformedException($"an amount is 1 to {TokenAmount.MaxSupply} units, not {units}");

    public static string Word(string text, string what) =>
        ChosenName.IsValid(text, MaxWordBytes) ? text : throw new MalformedException($"{what} has {ChosenName.FormOf(MaxWordBytes)}");

    public static string Line(string text, int maxBytes, string what) =>
        text.Length > 0 && System.Text.Encoding.UTF8.GetByteCount(text) <= maxBytes && !text.Any(char.IsControl)
            ? text
            : throw new MalformedException($"{what} has 1 to {maxBytes} bytes, and no control characters");

    public static V1.ReplyLimit ReplyLimit(V1.ReplyLimit limit) =>
        Enum.IsDefined(limit) ? limit : throw new MalformedException("the limit of replies is unknown");

    public static T Choice<T>(T value, string what)
        where T : struct, Enum =>
        Enum.IsDefined(value) && !value.Equals(default(T)) ? value : throw new MalformedException($"{what} is missing or unknown");
}
