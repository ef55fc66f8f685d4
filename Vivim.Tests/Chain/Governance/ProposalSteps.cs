using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Governance;

/// <summary>What the tests do as a cluster's validators.</summary>
internal static class ProposalSteps
{
    /// <summary>Proposes, and votes yes with every validator of a network folder.</summary>
    public static async Task Pass(this VivimClient client, string network, SubmitProposal proposal)
    {
        proposal.Title = "a title";
        proposal.Deposit = (await client.GetGovernanceAsync()).NextDeposit;
        ulong? id = null;
        foreach (var file in Directory.GetFiles(Path.Combine(network, "keys"), "validator*.key"))
        {
            using var key = SigningKey.ReadFrom(file);
            var validator = client.AsValidator(key);
            id ??= (await validator.ProposeAsync(proposal)).Id;
            await validator.VoteAsync(id.Value, VoteChoice.Yes);
        }
    }
}
