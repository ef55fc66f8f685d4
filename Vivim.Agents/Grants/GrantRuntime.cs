using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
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
    private const int MaxDeviceReads = 10;

    private static readonly TimeSpan DeviceReadInterval = TimeSpan.FromMilliseconds(200);

    public AgentStore Store => Agents.Store;

    public long NowMs => Agents.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Lists the did:keys of a person's devices. Removing one, or rotating the keys, disables its grant.
    /// </summary>
    /// <param name="origin">Whose turn the read takes.</param>
    public async Task<HashSet<string>> ListDevices(Did owner, string origin, CancellationToken cancellation) =>
        (await ReadDevices(owner, origin, cancellation)).Keys;

    /// <exception cref="CallRefusedException">GRANT_REVOKED.</exception>
    public async Task RequireDevice(Grant grant, string origin, CancellationToken cancellation)
    {
        var devices = await ListDevices(Did.Parse(grant.Owner), origin, cancellation);
        if (!devices.Contains(grant.Device)) throw NoDevice(grant);
    }

    /// <summary>
    /// Checks that a grant is in force, and that its key is a device. A node that lacks the block with the device waits
    /// for it, because a refusal would make a client that has just signed in discard its tokens.
    /// </summary>
    /// <returns>The height at which the key is a device.</returns>
    /// <exception cref="CallRefusedException">GRANT_REVOKED, GRANT_EXPIRED or NODE_BEHIND.</exception>
    public async Task<ulong> RequireUsable(GrantRecord record, string origin, CancellationToken cancellation)
    {
        var grant = GrantCore.RequireLive(record, NowMs).Grant;
        for (var attempt = 0; attempt < MaxDeviceReads; attempt++)
        {
            var (keys, height) = await ReadDevices(Did.Parse(grant.Owner), origin, cancellation);
            if (keys.Contains(grant.Device)) return height;
            if (height >= (record.SignIn?.DeviceHeight ?? 0)) throw NoDevice(grant);
            await Task.Delay(DeviceReadInterval, Agents.Clock, cancellation);
        }

        throw ErrorReason.NodeBehind.Because("this node lacks the block with the grant's device: try again shortly");
    }

    private static CallRefusedException NoDevice(Grant grant) => ErrorReason.GrantRevoked.Because(
        $"the key of the grant {grant.Name} is no device of its owner: make a new grant");

    private async Task<(HashSet<string> Keys, ulong Height)> ReadDevices(
        Did owner, string origin, CancellationToken cancellation)
    {
        var identity = await Chain.Identities.Find(origin, owner, prove: false, cancellation);
        var devices = identity.Value.Devices.Where(device => device.IsValidAt(identity.Height + 1, NowMs));
        return ([.. devices.Select(device => $"{Did.OfKey(device.Key)}")], identity.Height);
    }
}
