using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>Creates, lists and revokes a person's grants, as grants.proto describes. Thread-safe.</summary>
public sealed class GrantControl
{
    /// <summary>Bounds the rows of one person. The oldest ended grants make room.</summary>
    private const int MaxStoredGrants = 100;

    private const int SaltBytes = 32;

    private readonly GrantRuntime runtime;

    internal GrantControl(GrantRuntime runtime) => this.runtime = runtime;

    /// <summary>Creates a grant and its key.</summary>
    /// <param name="origin">The caller's address.</param>
    /// <returns>A response whose address is empty unless the settings name one.</returns>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT, GRANT_EXISTS, GRANT_LIMITED or MASTER_KEY_UNUSABLE.</exception>
    public async Task<CreateGrantResponse> Create(
        CreateGrantRequest request, Did owner, string origin, CancellationToken cancellation)
    {
        var settings = runtime.Settings;
        var grant = GrantCore.Create(request, settings.MaxActsPerHour, settings.MaxDailyBudgetMicros, runtime.NowMs);
        grant.Tools.AddRange(SelectActs(request.Tools));
        grant.Id = GrantToken.CreateId();
        grant.Owner = $"{owner}";

        var keys = runtime.Agents.Keys;
        await keys.EnsureLogKey(cancellation);
        var sealedKey = keys.Generate(grant.Id);
        grant.Device = $"{Did.OfKey(sealedKey.PublicKey)}";
        var token = GrantToken.Create(grant.Id);
        var salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(SaltBytes));
        var record = new GrantRecord { Grant = grant, Salt = salt };
        if (request.ForSignIn) record.SignIn = new SignInRecord { ApprovalHash = VirtualSecret.HashOf(token) };
        else record.TokenHash = VirtualSecret.HashOf(token);

        var devices = await runtime.ListDevices(owner, origin, cancellation);
        await runtime.Agents.Store.Write(tables =>
        {
            EndReplaced(tables, grant, devices);
            MakeRoom(tables, grant);
            tables.Keys.Save(sealedKey);
            tables.Grants.Save(record);
        });

        using var key = keys.Unseal(sealedKey);
        return new CreateGrantResponse
        {
            Grant = record.Describe(hasDevice: false, runtime.NowMs),
            Token = token,
            Consent = ByteString.CopyFrom(KeyConsent.Sign(key, owner, runtime.Agents.ChainId).Bytes),
            Url = settings.Url,
        };
    }

    /// <summary>Lists a person's grants, without the revoked ones whose devices are gone.</summary>
    /// <param name="origin">The caller's address.</param>
    public async Task<ListGrantsResponse> List(Did owner, string origin, CancellationToken cancellation)
    {
        var records = await runtime.Store.ReadForCaller(tables => tables.Grants.List($"{owner}"), cancellation);
        var grants = await Describe(records, owner, origin, cancellation);
        grants.RemoveAll(grant => grant is { State: GrantState.Revoked, HasDevice: false });
        return new ListGrantsResponse { Grants = { grants } };
    }

    /// <summary>Ends a grant, and returns once no node accepts its token or begins its call.</summary>
    /// <exception cref="CallRefusedException">GRANT_UNKNOWN.</exception>
    public async Task<Grant> Revoke(string id, Did owner, string origin, CancellationToken cancellation)
    {
        var record = await runtime.Agents.Store.Write(tables =>
        {
            var found = GrantToken.IsId(id) ? tables.Grants.Find(id) : null;
            if (found is null || found.Grant.Owner != $"{owner}") throw ErrorReason.GrantUnknown.Because();
            if (found.Grant.State != GrantState.Revoked)
            {
                tables.Grants.End(found, GrantState.Revoked, $"{owner}", "revoked");
            }

            return found;
        });

        // This wait also outlasts what the nodes remember of the token.
        await runtime.Agents.Guard.Enforce(id, cancellation);
        return (await Describe([record], owner, origin, cancellation))[0];
    }

    /// <summary>A grant without a device does not work, so it gives up its name and its place.</summary>
    private static void EndReplaced(AgentTables tables, Grant grant, HashSet<string> devices)
    {
        var live = tables.Grants.List(grant.Owner).FindAll(record => record.IsLive(tables.NowMs));
        foreach (var old in live.Where(record => !devices.Contains(record.Grant.Device)))
        {
            if (old.Grant.Name == grant.Name || live.Count >= Device.MaxCount)
            {
                tables.Grants.End(old, GrantState.Revoked, grant.Owner, "replaced");
            }
        }
    }

    private static void MakeRoom(AgentTables tables, Grant grant)
    {
        var stored = tables.Grants.List(grant.Owner);
        var live = stored.FindAll(record => record.IsLive(tables.NowMs));
        if (live.Exists(record => record.Grant.Name == grant.Name))
        {
            throw ErrorReason.GrantExists.Because(
                $"you already have a grant {grant.Name}: choose another name, or revoke it");
        }

        if (live.Count >= Device.MaxCount)
        {
            throw ErrorReason.GrantLimited.Because($"a person has at most {Device.MaxCount} grants: revoke one");
        }

        if (stored.Count < MaxStoredGrants) return;
        var oldest = stored.FindLast(record => record.Grant.State != GrantState.Active && !record.HasUsage(tables.NowMs))
            ?? throw ErrorReason.GrantLimited.Because($"you have used {MaxStoredGrants} grants today: try again tomorrow");
        tables.Grants.Delete(oldest.Grant);
    }

    /// <summary>Naming a tool that only reads is no mistake, but every grant has those.</summary>
    private List<string> SelectActs(IEnumerable<string> names)
    {
        var acts = runtime.Tools.All.Where(tool => tool.Effect != ToolEffect.None).Select(tool => tool.Name).ToList();
        if (names.FirstOrDefault(name => runtime.Tools.Find(name) is null) is { } unknown)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"there is no tool '{PrintableText.Of(unknown, 64)}' to grant; there are: {string.Join(", ", acts)}");
        }

        return [.. acts.Intersect(names)];
    }

    private async Task<List<Grant>> Describe(
        List<GrantRecord> records, Did owner, string origin, CancellationToken cancellation)
    {
        var devices = await runtime.ListDevices(owner, origin, cancellation);
        return records.ConvertAll(record => record.Describe(devices.Contains(record.Grant.Device), runtime.NowMs));
    }
}
