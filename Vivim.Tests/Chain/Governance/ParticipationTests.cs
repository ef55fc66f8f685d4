using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Tests.Agents;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Governance;

[SoakTest(SoakPart.Nodes)]
public sealed class ParticipationTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Validators_that_run_count_as_present_although_one_decides_every_block_alone()
    {
        await using var node = await CommunityNode.StartAsync(
            folder, ("genesis.validators", "6"), ("genesis.voting-power", "stake"), ("genesis.parameters", "epochHeights=4"));
        using var key = SigningKey.ReadFrom(folder.PathOf("data/keys/validator.key"));
        var whale = node.Client.AsValidator(key);
        for (var number = 2; number <= 4; number++)
        {
            using var backer = SigningKey.ReadFrom(folder.PathOf($"data/keys/validator-{number}.key"));
            await node.Client.AsValidator(backer).DelegateAsync(whale.Did, 1_000_000 * TokenAmount.UnitsPerViv);
        }

        for (var block = 0; block < 50; block++) await whale.TransferAsync(whale.Did, 1);

        var listed = await node.Client.ListCandidatesAsync();
        Assert.Equal(3_250_000UL, listed.Candidates[0].Power);
        Assert.Equal(6, listed.Candidates.Count(candidate => candidate.Status == V1.CandidateStatus.Eligible));
    }
}
