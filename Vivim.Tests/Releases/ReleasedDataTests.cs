using Vivim.Faults.Processes;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>This build reads all that the release stored, and still serves the release's command line.</summary>
[SystemTest(SystemPart.Release)]
public sealed class ReleasedDataTests(ReleasedData released) : IClassFixture<ReleasedData>
{
    private readonly CliProcess cli = new(released.Files);

    [ReleaseFact]
    public async Task The_data_folder_opens_whole_and_its_chain_goes_on()
    {
        await using var node = await NodeProcess.StartAsync(released.Files);

        await AssertReadsAsync(cli, node, released.Answers);
        await AssertReadsAsync(released.Cli, node, released.Answers);

        await released.Cli.RunAsync(node, "follow bob --key ann");
        await cli.RunAsync(node, "id recover ann2 --recovery @recovery");
        await cli.RunAsync(node, "post again --key ann2");
        Assert.Equal(1, (int?)(await cli.RunAsync(node, "followers bob"))["total"]);
        foreach (var verifier in new[] { cli, released.Cli })
            Assert.True((bool?)(await verifier.RunAsync(node, "chain verify --genesis @genesis"))["matches"]);

        // The provider sees the secret only if the sealed key opens.
        await cli.RunAsync(node, "ai ask again --model gpt-4o-mini");
        Assert.Equal(2, released.Provider[ReleasedData.ProviderSecret].Requests);
        await node.StopAsync();
    }

    [ReleaseFact]
    public async Task The_chain_activates_version_3_gets_tokens_and_passes_a_proposal()
    {
        const string AsValidator = "--key @data/keys/validator.key";
        using var files = released.Files.Copy();
        var own = new CliProcess(files);
        await using var node = await NodeProcess.StartAsync(files);
        var refusal = await Assert.ThrowsAsync<FaultsException>(() => own.RunAsync(node, $"wallet {AsValidator}"));
        Assert.Contains("vivim validators activate-rules 3", refusal.Message, StringComparison.Ordinal);

        var validator = (await node.Client.GetGenesisAsync()).Validators[0].Key;
        var height = (await node.Client.GetStatusAsync()).Height + 6;
        await own.RunAsync(node, $"validators activate-rules 3 --height {height} {AsValidator}");
        while ((await node.Client.GetGovernanceAsync()).RulesVersion < 3) await node.RegisterPersonAsync();
        const string Times = "--development --parameter votingMs=6s --parameter timelockMs=1s";
        await own.RunAsync(node, $"gov allocate --account {validator}=500 --treasury 1,000 {Times} {AsValidator}");
        await own.RunAsync(node, $"gov propose budget {validator} 99.5 {AsValidator}");
        await own.RunAsync(node, $"gov vote 1 yes {AsValidator}");
        await own.RunAsync(node, "gov show 1 --wait");

        Assert.Equal("599500000", (string?)(await own.RunAsync(node, $"wallet {AsValidator}"))["balance"]);
        Assert.True((bool?)(await own.RunAsync(node, "chain verify"))["matches"]);
        await node.StopAsync();
    }

    [ReleaseFact]
    public async Task The_released_command_line_verifies_proofs_of_a_new_chain_with_tokens()
    {
        using var files = new NodeFiles();
        var old = new CliProcess(files, Release.Latest.Cli);
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        var bob = await node.RegisterPersonAsync();
        await old.RunAsync(node, "key new ann");
        await old.RunAsync(node, "id register --key ann");
        await old.RunAsync(node, $"follow {bob.Did} --key ann");

        await old.RunAsync(node, $"proof follow ann {bob.Did} -o @proof");
        var proof = await new CliProcess(files).RunAsync(null, "proof verify @proof --genesis @data/genesis");

        Assert.True((bool?)proof["claims"]?[0]?["exists"]);
    }

    [ReleaseFact]
    public async Task The_backup_restores()
    {
        var backup = Path.GetFileName(Directory.GetDirectories(released.Files.PathOf("backups"), "vivim-*Z").Max());

        await cli.RunAsync(null, $"backup restore @backups/{backup} --to @restored --genesis @genesis");

        var start = new NodeStart(released.Files) { Data = released.Files.PathOf("restored") };
        await using var node = await NodeProcess.StartAsync(start);
        await AssertReadsAsync(cli, node, released.Answers.Where(answer => answer.IsInBackup));
        await node.StopAsync();
    }

    [ReleaseFact]
    public async Task The_proof_verifies()
    {
        var proof = await cli.RunAsync(null, "proof verify @proof --genesis @genesis");

        Assert.True((bool?)proof["valid"]);
        Assert.True((bool?)proof["claims"]?[0]?["exists"]);
    }

    private async Task AssertReadsAsync(CliProcess reader, NodeProcess node, IEnumerable<ReleasedAnswer> answers)
    {
        foreach (var answer in answers)
        {
            // A node that has just started may still be rebuilding its feeds.
            await Eventually.ValueAsync(
                async () => JsonCompatibility.FindBreaks(answer.Json, await reader.RunAsync(node, answer.Query)).ToList(),
                breaks => breaks.Count == 0,
                breaks => $"`{answer.Query}`: {string.Join("; ", breaks)}");
        }

        // The release kept no index of names.
        var found = await cli.RunAsync(node, "people anna");
        Assert.Equal("Annabel", (string?)found["people"]?[0]?["name"]);

        var feed = await reader.RunAsync(node, "feed --key bob");
        var copy = released.Files.PathOf("copy");
        File.Delete(copy);
        await reader.RunAsync(node, $"content get {feed["posts"]?[0]?["attachments"]?[0]?["cid"]} -o @copy --key bob");
        Assert.Equal(ReleasedData.Attachment, await File.ReadAllBytesAsync(copy));
    }
}
