using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.SocialTools;

/// <summary>
/// Reads arguments that fit their schema. Models often fill an optional text with "", so that counts as absent.
/// Each method throws INVALID_ARGUMENT.
/// </summary>
internal readonly record struct ToolArguments(JsonElement Json)
{
    /// <summary>Creates the schema of an object that has no other properties.</summary>
    /// <param name="properties">An object whose members are the properties' schemas.</param>
    public static JsonElement CreateSchema(object properties, params string[] required) => SocialJson.Serialize(
        new { type = "object", properties, required = required.Length > 0 ? required : null, additionalProperties = false });

    /// <summary>The schema of a text property.</summary>
    public static object Text(string? description = null) => new { type = "string", description };

    /// <summary>The schema of a text property of a limited length.</summary>
    public static object Text(int maxLength, string? description = null) => new { type = "string", maxLength, description };

    /// <summary>The schema of a property with a few values.</summary>
    public static object Choice(params string[] values) => new { type = "string", @enum = values };

    public string GetText(string name) => Json.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";

    public bool GetFlag(string name) => Json.TryGetProperty(name, out var value) && value.GetBoolean();

    /// <summary>Returns a count up to a maximum, which also stands in for one that is absent or not positive.</summary>
    public int GetCount(string name, int max) =>
        Json.TryGetProperty(name, out var value) && value.TryGetDouble(out var count) && count >= 1
            ? (int)Math.Min(count, max)
            : max;

    public List<ToolArguments> GetObjects(string name) =>
        Json.TryGetProperty(name, out var list) ? [.. list.EnumerateArray().Select(item => new ToolArguments(item))] : [];

    public Did? FindPerson(string name) => GetText(name) switch
    {
        "" => null,
        var text when Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim => did,
        _ => throw Reject(name, "a whole did:vivim; to find a person by name, search for people"),
    };

    public List<string> GetPersons(string name) =>
    [
        .. GetObjects(name).Select(item => item.Json.GetString()).Distinct().Select(
            text => Did.TryParse(text ?? "", out var did) && did.Method == DidMethod.Vivim
                ? $"{did}"
                : throw Reject(name, "a list of whole did:vivim; to find a person by name, search for people")),
    ];

    public Did GetPerson(string name) => FindPerson(name) ?? throw Reject(name, "a did:vivim");

    public Hash256? FindPost(string name) => GetText(name) switch
    {
        "" => null,
        { Length: 2 * Hash256.Size } text when text.All(char.IsAsciiHexDigit) => Hash256.FromHex(text),
        _ => throw Reject(name, $"the id of a post, which has {2 * Hash256.Size} hexadecimal digits"),
    };

    public Hash256 GetPost(string name) => FindPost(name) ?? throw Reject(name, "the id of a post");

    public EventCursor? FindCursor(string name) => GetText(name) switch
    {
        "" => null,
        var text when EventCursor.TryParse(text, out var cursor) => cursor,
        _ => throw RejectPage(name),
    };

    public static CallRefusedException RejectPage(string name) => Reject(name, "the value of 'next' in the previous page");

    public static CallRefusedException Reject(string name, string expected) =>
        ErrorReason.InvalidArgument.Because($"{name} must be {expected}");
}
