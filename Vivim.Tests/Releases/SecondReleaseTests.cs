using Vivim.Faults.Processes;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>The data, chain and command line of e290383, which has rules-version 2.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class SecondReleaseTests
{
    [OlderReleaseFact]
    public async Task The_data_folder_and_its_backup_open_whole_and_the_chain_goes_on()
    {
        await using var data = await ReleasedData.CreateAsync(Release.Second);
        await using (var old = await NodeProcess.StartAsync(data.OldStart))
        {
            await data.StoreAsync(old);
            await data.RecordAsync(old);
            await data.OldCli.RunAsync(old, "backup create");
            await old.StopAsync();
        }

        // Its backups hold no API keys and no notes.
        await data.AssertBackupRestoresAsync(except: ["keys show app", "keys report", "ai recall --key ann"]);

        await using var node = await NodeProcess.StartAsync(data.Files);
        await data.AssertReadsAsync(data.Cli, node);
        await data.AssertReadsAsync(data.OldCli, node);
        await data.AssertGoesOnAsync(node);
        await node.StopAsync();
    }

    [OlderReleaseFact]
    public async Task The_chain_activates_version_3_gets_tokens_and_passes_a_proposal()
    {
        const string AsValidator = "--key @data/keys/validator.key";
        await using var data = await ReleasedData.CreateAsync(Release.Second);
        await using (var old = await NodeProcess.StartAsync(data.OldStart))
        {
            await data.StoreAsync(old);
            await old.StopAsync();
        }

        var own = data.Cli;
        await using var node = await NodeProcess.StartAsync(data.Files);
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

    [OlderReleaseFact]
    public async Task The_released_command_line_verifies_proofs_of_a_new_chain_with_tokens()
    {
        using var files = new NodeFiles();
        var old = new CliProcess(files, Release.Second.Cli);
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        var bob = await node.RegisterPersonAsync();
        await old.RunAsync(node, "key new ann");
        await old.RunAsync(node, "id register --key ann");
        await old.RunAsync(node, $"follow {bob.Did} --key ann");

        await old.RunAsync(node, $"proof follow ann {bob.Did} -o @proof");
        var proof = await new CliProcess(files).RunAsync(null, "proof verify @proof --genesis @data/genesis");

        Assert.True((bool?)proof["claims"]?[0]?["exists"]);
    }
}
