using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Manages what a person's AI clients may do through MCP (docs/guides/mcp.md). Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class GrantClient
{
    private readonly VivimClient client;
    private readonly TokenCalls calls;
    private readonly V1.Grants.GrantsClient grants;

    internal GrantClient(VivimClient client, TokenCalls calls, V1.Grants.GrantsClient grants)
    {
        this.client = client;
        this.calls = calls;
        this.grants = grants;
    }

    /// <summary>Creates a grant, and adds its key as a device with only the permissions that its tools need.</summary>
    /// <param name="owner">The same person, with the signing key.</param>
    /// <returns>The active grant and its token, which no later call can show.</returns>
    /// <exception cref="VivimException">The node has refused the grant, or the chain its device.</exception>
    public async Task<V1.CreateGrantResponse> CreateAsync(
        Person owner, V1.CreateGrantRequest request, CancellationToken cancellationToken = default)
    {
        var created = await calls.CallAsync(o => grants.CreateGrantAsync(request, o), cancellationToken)
            .ConfigureAwait(false);
        if (!Did.TryParseKey(created.Grant?.Device, out var key) || created.Consent.Length != Signature.Size)
        {
            throw new VivimException("MALFORMED", "the node has answered without a device's key and its consent");
        }

        try
        {
            await RemoveEndedDevicesAsync(owner, cancellationToken).ConfigureAwait(false);
            var device = new Device(
                key,
                request.Name,
                GrantPermissions.DerivePurpose(request.Tools),
                GrantPermissions.Derive(request.Tools),
                LastHeight: 0);
            await owner.AddDeviceAsync(device, new Signature(created.Consent.Span), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (VivimException)
        {
            // Nobody will see this token, and the grant would keep its name taken.
            Task revoking = RevokeAsync(created.Grant.Id, cancellationToken);
            await revoking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        created.Grant.State = V1.GrantState.Active;
        created.Grant.HasDevice = true;
        return created;
    }

    /// <summary>Lists the person's grants, newest first.</summary>
    public async Task<IReadOnlyList<V1.Grant>> ListAsync(CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => grants.ListGrantsAsync(new(), o), cancellationToken).ConfigureAwait(false)).Grants;

    /// <summary>
    /// Ends a grant at all nodes of the cluster. Its device stays until <see cref="RemoveDeviceAsync"/>.
    /// </summary>
    /// <exception cref="VivimException">GRANT_UNKNOWN.</exception>
    public Task<V1.Grant> RevokeAsync(string id, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => grants.RevokeGrantAsync(new() { Id = id }, o), cancellationToken);

    /// <summary>Removes a grant's device, if the person has it.</summary>
    /// <param name="owner">The same person, with the signing key.</param>
    public async Task RemoveDeviceAsync(Person owner, V1.Grant grant, CancellationToken cancellationToken = default)
    {
        var identity = await client.GetIdentityAsync(owner.Did, cancellationToken).ConfigureAwait(false);
        if (identity.Devices.Any(
            device => device.Key == grant.Device && device.Purpose is Device.AgentPurpose or Device.AgentMessagesPurpose))
        {
            await owner.RemoveDeviceAsync(Did.Parse(grant.Device).Key, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Lists what the person's clients have asked to do, newest first.</summary>
    public async Task<IReadOnlyList<V1.GrantDecision>> ListDecisionsAsync(
        V1.ListGrantDecisionsRequest request, CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => grants.ListGrantDecisionsAsync(request, o), cancellationToken)
            .ConfigureAwait(false)).Decisions;

    /// <summary>Shows one decision.</summary>
    /// <exception cref="VivimException">DECISION_UNKNOWN.</exception>
    public Task<V1.GrantDecision> GetDecisionAsync(long id, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => grants.GetGrantDecisionAsync(new() { Id = id }, o), cancellationToken);

    /// <summary>Permits one run of the call that has this digest.</summary>
    /// <exception cref="VivimException">DECISION_UNKNOWN or DECISION_CONFLICT.</exception>
    public Task<V1.GrantDecision> ApproveAsync(long id, string digest, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => grants.ApproveGrantDecisionAsync(new() { Id = id, Digest = digest }, o), cancellationToken);

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    /// <exception cref="VivimException">DECISION_UNKNOWN or DECISION_CONFLICT.</exception>
    public Task<V1.GrantDecision> DenyAsync(long id, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => grants.DenyGrantDecisionAsync(new() { Id = id }, o), cancellationToken);

    /// <summary>The devices of expired and revoked grants would use up the person's sixteen.</summary>
    private async Task RemoveEndedDevicesAsync(Person owner, CancellationToken cancellationToken)
    {
        var all = await ListAsync(cancellationToken).ConfigureAwait(false);
        var allEnded = all.Where(grant => grant.State is V1.GrantState.Expired or V1.GrantState.Revoked);
        foreach (var ended in allEnded.Where(grant => grant.HasDevice))
        {
            await RemoveDeviceAsync(owner, ended, cancellationToken).ConfigureAwait(false);
        }
    }
}
