using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Vivim.Protocol.Input;

namespace Vivim.Protocol.Genesis;

/// <summary>The JSON of a genesis and of the files that lead to it. It refuses unknown fields, repeated fields and null.</summary>
internal static class StrictJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        // Operators on different systems must build the same bytes.
        NewLine = "\n",
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        NumberHandling = JsonNumberHandling.Strict,
        // Set explicitly, because single-file programs disable the default resolver.
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        AllowDuplicateProperties = false,
    };

    public static byte[] Write<T>(T value) => [.. JsonSerializer.SerializeToUtf8Bytes(value, Options), (byte)'\n'];

    /// <param name="noun">Names the kind of file in messages.</param>
    /// <param name="problemOf">Returns null for a valid value, otherwise a message.</param>
    /// <exception cref="InvalidDataException">The input is not such a file.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json, int maxBytes, string noun, Func<T, string?> problemOf)
    {
        if (json.Length > maxBytes) throw new InvalidDataException($"a {noun} has at most {maxBytes} bytes");
        T value;
        try
        {
            value = JsonSerializer.Deserialize<T>(StrictText.Decode(json), Options)
                ?? throw new InvalidDataException($"the {noun} is empty");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"the {noun} is not valid JSON of its kind: {e.Message}", e);
        }

        return problemOf(value) is { } problem ? throw new InvalidDataException($"the {noun} is wrong: {problem}") : value;
    }
}
