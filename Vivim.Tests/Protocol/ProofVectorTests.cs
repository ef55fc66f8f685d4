using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Proofs;

namespace Vivim.Tests.Protocol;

/// <summary>Verifiers in other languages test themselves with docs/spec/vectors/proofs.json, so the file must agree with ours.</summary>
public sealed class ProofVectorTests
{
    private static readonly JsonSerializerOptions Layout =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static string Published => File.ReadAllText(Repository.PathOf("docs", "spec", "vectors", "proofs.json"));

    [Fact]
    public void The_file_holds_the_cases_that_the_code_makes()
    {
        var made = new JsonObject
        {
            ["genesis"] = JsonNode.Parse(ProofVectors.Chain.Genesis.ToJson()),
            ["cases"] = new JsonArray([.. ProofVectors.All.Select(JsonOf)]),
        }.ToJsonString(Layout) + "\n";
        if (made == Published) return;

        var path = Path.Combine(AppContext.BaseDirectory, "proofs.json");
        File.WriteAllText(path, made);
        Assert.Fail($"The cases have changed. If you intend that, copy {path} to docs/spec/vectors.");
    }

    [Fact]
    public void The_verifier_accepts_and_refuses_as_the_file_says()
    {
        var vectors = JsonNode.Parse(Published)!;
        var genesis = GenesisFile.FromJson(JsonSerializer.SerializeToUtf8Bytes(vectors["genesis"]));
        Assert.All(vectors["cases"]!.AsArray(), one =>
        {
            var file = Convert.FromHexString((string)one!["file"]!);
            if ((bool)one["valid"]!)
                Assert.True(JsonNode.DeepEquals(one["facts"], JsonOf(ProofFile.FromBytes(file).Verify(genesis))));
            else
                Assert.True(Record.Exception(() => ProofFile.FromBytes(file).Verify(genesis)) is MalformedException or ProofException);
        });
    }

    [Fact]
    public void Each_invalid_file_fails_the_check_that_it_is_made_for() =>
        Assert.All(ProofVectors.All.Where(one => one.Error is not null), one => Assert.Contains(
            one.Error!,
            Record.Exception(() => ProofFile.FromBytes(one.File).Verify(ProofVectors.Chain.Genesis))?.Message,
            StringComparison.Ordinal));

    [Fact]
    public void Only_two_files_lack_a_correct_digest() => Assert.Equal(
        ["bad-digest", "empty"],
        ProofVectors.All.Where(one => one.File.Length == 0 || !one.File.AsSpan().EndsWith(Hash256.Of(one.File.AsSpan(..^32)).Bytes))
            .Select(one => one.Name));

    private static JsonObject JsonOf(ProofVector vector)
    {
        var json = new JsonObject
        {
            ["name"] = vector.Name,
            ["file"] = Convert.ToHexStringLower(vector.File),
            ["valid"] = vector.Error is null,
            ["why"] = vector.Why,
        };
        if (vector.Error is null) json["facts"] = JsonOf(ProofFile.FromBytes(vector.File).Verify(ProofVectors.Chain.Genesis));
        return json;
    }

    private static JsonObject JsonOf(ProvenFacts facts) => new()
    {
        ["height"] = facts.Height,
        ["state"] = new JsonArray([.. facts.File.Entries.OfType<ProofEntry.State>().Select(entry => new JsonObject
        {
            ["key"] = Convert.ToHexStringLower(entry.Proof.Key.Span),
            ["value"] = facts.ValueOf(entry.Proof.Key.Span) is { } value ? Convert.ToHexStringLower(value.Span) : null,
        })]),
        ["receipts"] = new JsonArray([.. facts.File.Entries.OfType<ProofEntry.Included>().Select(entry => new JsonObject
        {
            ["transactionId"] = entry.Receipt.TransactionId.ToString(),
            ["code"] = (int)entry.Receipt.Code,
        })]),
    };
}
