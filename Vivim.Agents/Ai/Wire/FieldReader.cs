using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Wire;

/// <summary>
/// Reads an object of a request, and remembers which fields were read, so that no other is dropped unnoticed.
/// Null stands for an absent field. A wrong value throws INVALID_ARGUMENT with the field's path.
/// </summary>
internal sealed class FieldReader
{
    private const int MaxMessageLength = 400;

    private readonly List<string> taken = [];

    /// <param name="path">Where the object lies in the request. Empty for the request itself.</param>
    public FieldReader(JsonElement value, string path)
    {
        if (value.ValueKind != JsonValueKind.Object) throw Invalid($"{path} must be an object");
        Value = value;
        Path = path;
    }

    public JsonElement Value { get; }

    public string Path { get; }

    /// <summary>The fields that nobody has read, except those that ask for nothing.</summary>
    public IEnumerable<JsonProperty> Unread =>
        Value.EnumerateObject().Where(one => !taken.Contains(one.Name) && !IsEmpty(one.Value));

    /// <summary>Makes an INVALID_ARGUMENT from a message that may quote the caller.</summary>
    public static CallRefusedException Invalid(string message) =>
        ErrorReason.InvalidArgument.Because(PrintableText.Of(message, MaxMessageLength));

    /// <summary>Whether a value is null or an empty collection. Clients send these by default.</summary>
    public static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => true,
        JsonValueKind.Array => value.GetArrayLength() == 0,
        JsonValueKind.Object => value.GetPropertyCount() == 0,
        _ => false,
    };

    public string PathOf(string name) => Path.Length == 0 ? name : $"{Path}.{name}";

    public JsonElement? Take(string name)
    {
        if (Value.Find(name) is not { } value) return null;
        taken.Add(name);
        return value;
    }

    /// <summary>Marks fields as read that say nothing to a model.</summary>
    public void Skip(params ReadOnlySpan<string> names) => taken.AddRange(names);

    public JsonElement? TakeString(string name) => Take(name, JsonValueKind.String, "a string");

    public string? Text(string name) => TakeString(name)?.GetString();

    public string RequiredText(string name) => Text(name) ?? throw Missing(name);

    public bool? Flag(string name) => Take(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.True } => true,
        { ValueKind: JsonValueKind.False } => false,
        _ => throw Invalid($"{PathOf(name)} must be true or false"),
    };

    public int? Integer(string name, int min, int max)
    {
        if (Take(name, JsonValueKind.Number, "a number") is not { } value) return null;
        return value.TryGetDouble(out var number) && double.IsInteger(number) && number >= min && number <= max
            ? (int)number
            : throw Invalid($"{PathOf(name)} must be a whole number from {min} to {max}");
    }

    public FieldReader? Object(string name) => Take(name) is { } value ? new FieldReader(value, PathOf(name)) : null;

    public FieldReader RequiredObject(string name) => Object(name) ?? throw Missing(name);

    /// <summary>Reads a list of objects. An absent list is empty.</summary>
    public IEnumerable<FieldReader> Objects(string name)
    {
        if (Take(name, JsonValueKind.Array, "a list") is not { } list) return [];
        return list.EnumerateArray().Select((item, i) => new FieldReader(item, $"{PathOf(name)}[{i}]"));
    }

    public CallRefusedException Missing(string name) => Invalid($"{PathOf(name)} is missing");

    private JsonElement? Take(string name, JsonValueKind kind, string description)
    {
        var value = Take(name);
        return value is null || value.Value.ValueKind == kind
            ? value
            : throw Invalid($"{PathOf(name)} must be {description}");
    }
}
