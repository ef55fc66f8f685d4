using System.Globalization;
using System.Text.Json;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Mcp;

/// <summary>
/// The arguments of a tool or a prompt, as the client has sent them. Each method throws INVALID_ARGUMENT.
/// </summary>
internal sealed record McpArguments(IDictionary<string, JsonElement> All)
{
    private const int MaxTextLength = 4_000;

    public static McpArguments Of(IDictionary<string, JsonElement>? given) =>
        new(given ?? new Dictionary<string, JsonElement>());

    /// <summary>Reads a decision's id, which a prompt or an address gives as text.</summary>
    public static long ParseDecisionId(string text) => long.TryParse(text, NumberStyles.None, provider: null, out var id)
        ? id
        : throw ErrorReason.InvalidArgument.Because("a decision is the number that an act has returned");

    /// <summary>Returns a text, a number as text, or "" if the argument is absent.</summary>
    public string GetText(string name)
    {
        var value = All.TryGetValue(name, out var given) ? given : default;
        if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) return "";
        var isText = value.ValueKind is JsonValueKind.String or JsonValueKind.Number;
        return isText && $"{value}" is { Length: <= MaxTextLength } text
            ? text
            : throw ErrorReason.InvalidArgument.Because($"{name} must be a text of at most {MaxTextLength} characters");
    }

    public long GetDecisionId(string name) => ParseDecisionId(GetText(name));
}
