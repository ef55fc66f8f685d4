using System.Text;
using System.Text.Json.Nodes;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Proofs.Ics23;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Protocol;

/// <summary>Clients in other languages are written from docs/spec alone, so its examples and tables must agree with the code.</summary>
public sealed class SpecPageTests
{
    [Fact]
    public void The_example_genesis_has_the_hash_that_its_page_gives()
    {
        var json = Blocks("files.md", "json")[0];
        var genesis = GenesisFile.FromJson(Encoding.UTF8.GetBytes(json));

        Assert.Contains($"`{genesis.Hash}`", Page("files.md"), StringComparison.Ordinal);
        Assert.Equal(json, Encoding.UTF8.GetString(genesis.ToJson()).ReplaceLineEndings("\n"));
    }

    [Fact]
    public void The_example_entry_is_signed_for_the_example_draft()
    {
        var blocks = Blocks("files.md", "json").Select(Encoding.UTF8.GetBytes).ToList();
        Assert.Empty(new Ceremony(GenesisDraft.FromJson(blocks[1]), [("example", GenesisEntry.FromJson(blocks[2]))]).Problems);
    }

    [Fact]
    public void Every_field_of_the_genesis_has_a_row() => Assert.All(
        JsonNode.Parse(Examples.Genesis.ToJson())!.AsObject(),
        field => Assert.Contains(Rows("files.md"), row => row[0] == $"`{field.Key}`"));

    [Fact]
    public void Every_parameter_has_a_row_with_its_default() => Assert.All(typeof(ChainParameters).GetProperties(), parameter =>
    {
        var row = Assert.Single(Rows("files.md"), row => row[0].Equals($"`{parameter.Name}`", StringComparison.OrdinalIgnoreCase));
        Assert.Equal($"{parameter.GetValue(new ChainParameters())}", row[1]);
    });

    [Fact]
    public void The_example_key_file_is_read_and_written_as_its_page_shows()
    {
        using var folder = new TemporaryFolder();
        var text = Assert.Single(Blocks("files.md", "text"));
        Examples.Alice.Key.WriteTo(folder.PathOf("alice"));
        Assert.Equal(text, File.ReadAllText(folder.PathOf("alice")));

        using var key = SigningKey.ReadFrom(folder.PathOf("alice"));
        Assert.Equal(text.Split('\n')[1], Did.OfKey(key.PublicKey).ToString());
    }

    [Fact]
    public void Every_event_type_has_its_row_with_its_number() => Assert.Equal(
        Enum.GetValues<LedgerEventType>().Select(type => $"{(ushort)type} {UpperSnakeCase.Of(type.ToString())}"),
        Rows("events.md").Where(row => row.Length == 8 && ushort.TryParse(row[0], out _)).Select(row => $"{row[0]} {row[1]}"));

    [Fact]
    public void The_golden_examples_show_their_genesis() => Assert.Equal(
        Examples.Genesis.Hash, GenesisFile.FromJson(Encoding.UTF8.GetBytes(Assert.Single(Blocks("examples.md", "json")))).Hash);

    [Fact]
    public void Every_golden_example_has_a_row_with_its_inputs()
    {
        var described = Rows("examples.md").SelectMany(row => row[0].Split(", ")).ToList();
        var names = Assert.Single(Blocks("examples.md", "text")).Split("\n\n").Select(example => example.Split('\n')[0]);
        Assert.All(names, name => Assert.Contains(name, described));
    }

    [Fact]
    public void The_documented_proof_spec_is_the_one_of_the_tree()
    {
        var (spec, leaf, inner) = (Jellyfish.Spec, Jellyfish.Spec.LeafSpec, Jellyfish.Spec.InnerSpec);
        var expected = new JsonObject
        {
            ["leaf_spec"] = new JsonObject
            {
                ["hash"] = NameOf(leaf.Hash),
                ["prehash_key"] = NameOf(leaf.PrehashKey),
                ["prehash_value"] = NameOf(leaf.PrehashValue),
                ["length"] = UpperSnakeCase.Of(leaf.Length.ToString()),
                ["prefix"] = Convert.ToBase64String(leaf.Prefix.Span),
            },
            ["inner_spec"] = new JsonObject
            {
                ["child_order"] = new JsonArray(0, 1),
                ["child_size"] = inner.ChildSize,
                ["min_prefix_length"] = inner.MinPrefixLength,
                ["max_prefix_length"] = inner.MaxPrefixLength,
                ["empty_child"] = Convert.ToBase64String(inner.EmptyChild.Span),
                ["hash"] = NameOf(inner.Hash),
            },
            ["max_depth"] = spec.MaxDepth,
            ["min_depth"] = spec.MinDepth,
            ["prehash_key_before_comparison"] = spec.PrehashKeyBeforeComparison,
        };

        Assert.Equal(expected.ToJsonString(), JsonNode.Parse(Assert.Single(Blocks("encoding.md", "json")))!.ToJsonString());
    }

    private static string NameOf(HashOp hash) => hash.ToString().ToUpperInvariant();

    private static string Page(string name) => File.ReadAllText(Repository.PathOf("docs", "spec", name));

    /// <summary>The contents of a page's code blocks in one language.</summary>
    private static string[] Blocks(string page, string language) =>
        [.. Page(page).Split($"```{language}\n").Skip(1).Select(rest => rest.Split("```")[0])];

    /// <summary>The cells of every table row of a page.</summary>
    private static string[][] Rows(string page) =>
    [
        .. Page(page).Split('\n').Where(line => line.StartsWith('|'))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)[1..^1]),
    ];
}
