using System.Text.Json;

namespace Vivim.Cli.Demo;

/// <summary>An invented person.</summary>
/// <param name="Handle">Names the person within the seed data.</param>
/// <param name="Follows">Handles.</param>
internal sealed record SeedPerson(string Handle, string Name, string About, IReadOnlyList<string> Follows);

/// <summary>An invented post.</summary>
/// <param name="Author">A handle.</param>
internal sealed record SeedPost(string Author, string Text)
{
    /// <summary>The name of a file in the folder Seed.</summary>
    public string? Picture { get; init; }

    /// <summary>Describes the picture.</summary>
    public string Alt { get; init; } = "";

    /// <summary>The handles of those who react with a heart.</summary>
    public IReadOnlyList<string> LikedBy { get; init; } = [];

    /// <summary>The posts that reply to this one.</summary>
    public IReadOnlyList<SeedPost> Replies { get; init; } = [];
}

/// <summary>What <c>vivim demo seed</c> puts on a chain.</summary>
/// <param name="Posts">Oldest first.</param>
internal sealed record SeedData(IReadOnlyList<SeedPerson> People, IReadOnlyList<SeedPost> Posts)
{
    /// <summary>Reads the embedded data.</summary>
    public static SeedData Load()
    {
        using var json = OpenFile("seed.json");
        return JsonSerializer.Deserialize<SeedData>(json, JsonSerializerOptions.Web)!;
    }

    /// <summary>Opens an embedded file of the folder Seed.</summary>
    public static Stream OpenFile(string name) => typeof(SeedData).Assembly.GetManifestResourceStream($"seed/{name}")!;
}
