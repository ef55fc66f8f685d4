using Vivim.Agents.Incidents;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Agents.Sightings;

/// <summary>Four operators over the real transport, of which one never starts.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class SilentValidatorTests
{
    [Fact]
    public async Task The_agents_agree_on_a_silent_validator_and_draft_its_removal_without_acting()
    {
        using var folder = new TemporaryFolder();
        var parent = new DirectoryInfo(folder.PathOf(""));
        List<SigningKey> keys = [.. Enumerable.Range(0, 4).Select(_ => SigningKey.Generate())];
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 250 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator($"{Did.OfKey(key.PublicKey)}", 1))],
        };
        await using var first = OperatorNode.Prepare(0, parent, network: null, genesis, keys[0]);
        await using var second = OperatorNode.Prepare(1, parent, network: null, genesis, keys[1]);
        await using var third = OperatorNode.Prepare(2, parent, network: null, genesis, keys[2]);
        OperatorNode[] nodes = [first, second, third];
        OperatorNode.ConnectAll(nodes);
        var silent = Did.OfKey(keys[3].PublicKey);

        await Task.WhenAll(nodes.Select(node => node.Start(
            ("agents.network-health.autostart", "on"), ("agents.network-health.interval", "500ms"), ("network-health.grace-period", "1s"))));

        foreach (var node in nodes)
        {
            var book = node.Node.Offers.Require<IncidentBook>();
            var incident = await Eventually.ValueAsync(
                async () => (await book.List(new(), default)).Incidents.FirstOrDefault(one => one.Problem == $"validator-silent/{silent}"),
                found => found?.Draft.Length > 0,
                found => $"no removal is drafted: {found}",
                TimeSpan.FromMinutes(2));
            Assert.EndsWith("validators with 75 % of the power report that", incident!.Summary);
            Assert.Equal($"vivim validators propose --validator {silent} --power 0 --key '{node.Folder}/keys/validator.key'", incident.Draft);
            Assert.Empty(incident.Acts);
        }

        Assert.Equal(4, (await first.Tip()).Validators.Count);
    }
}
