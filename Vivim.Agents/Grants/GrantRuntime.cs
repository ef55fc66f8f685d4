using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Ai.Workers;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>What all grants of a node share.</summary>
/// <param name="Outcomes">Signals by its digest that a decision has run.</param>
internal sealed record GrantRuntime(
    AgentRuntime Agents,
    GrantSettings Settings,
    IChain Chain,
    SocialToolRegistry Tools,
    Sampler Sampler,
    JobSignals Outcomes)
{
    public AgentStore Store => Agents.Store;

    public long NowMs => Agents.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Lists the did:keys of a person's devices. Removing one, or rotating the keys, disables its grant.
    /// </summary>
    /// <param name="origin">Whose turn the read takes.</param>
    public async Task<HashSet<string>> ListDevices(Did owner, string origin, CancellationToken cancellation)
    {
        var identity = await Chain.Identities.Find(origin, owner, prove: false, cancellation);
        return
        [
            .. identity.Value.Devices.Where(device => device.IsValidAt(identity.Height + 1))
                .Select(device => $"{Did.OfKey(device.Key)}"),
        ];
    }

    /// <exception cref="CallRefusedException">GRANT_REVOKED.</exception>
    public async Task RequireDevice(Grant grant, string origin, CancellationToken cancellation)
    {
        if ((await ListDevices(Did.Parse(grant.Owner), origin, cancellation)).Contains(grant.Device)) return;
        throw ErrorReason.GrantRevoked.Because(
            $"the key of the grant {grant.Name} is no device of its owner: make a new grant");
    }
}
