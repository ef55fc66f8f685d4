using System.Text.Json;

namespace Vivim.Agents.Moderation.Classifiers;

/// <summary>A file of classifiers, as the command <c>train</c> of Vivim.Benchmarks writes it.</summary>
/// <param name="Model">The SHA-256 of the embedding model on which they were trained.</param>
internal sealed record ClassifierSet(string Model, IReadOnlyList<Classifier> Classifiers)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private static readonly Lazy<ClassifierSet> Shipped = new(() =>
    {
        using var file = new StreamReader(typeof(ClassifierSet).Assembly.GetManifestResourceStream("classifiers.json")!);
        return Parse(file.ReadToEnd());
    });

    /// <summary>The classifiers for the built-in embedding model.</summary>
    public static ClassifierSet BuiltIn => Shipped.Value;

    /// <exception cref="JsonException">The text is no such file.</exception>
    public static ClassifierSet Parse(string json)
    {
        var set = JsonSerializer.Deserialize<ClassifierSet>(json, Json);
        return set is { Classifiers.Count: > 0 } && set.Classifiers.All(one => ModerationTools.Values.Contains(one?.Label))
            ? set
            : throw new JsonException(
                $"it needs classifiers with labels among: {string.Join(", ", ModerationTools.Values)}");
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);
}
