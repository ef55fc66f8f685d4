using System.Collections.Concurrent;
using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Residents;

/// <summary>The people who live at this operator. Thread-safe.</summary>
/// <remarks>A newcomer counts at once at every node. A removal counts at once here, and within a second elsewhere.</remarks>
public sealed class ResidentRegistry : IResidents
{
    private const int AdoptedPerCommit = 1_000;
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);

    private readonly TableStore store;
    private readonly ResidenceCore core;
    private readonly TimeProvider clock;
    private readonly Lock gate = new();
    private ConcurrentDictionary<Did, Residence>? cached;
    private long cachedAt;

    internal ResidentRegistry(TableStore store, ResidentSettings settings, TimeProvider clock)
    {
        this.store = store;
        this.clock = clock;
        core = new ResidenceCore(settings.Terms, settings.MaxPeople);
        Terms = settings.Terms;
    }

    /// <summary>What the operator tells newcomers.</summary>
    public OperatorTerms Terms { get; }

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public async Task<bool> MayLiveHere(Did person, CancellationToken cancellation) =>
        core.MayLiveHere(await Read(person, cancellation));

    /// <inheritdoc/>
    public Task Require(Did person, CancellationToken cancellation) => MoveIn(person, invitation: "", cancellation);

    /// <inheritdoc/>
    public async Task<List<Did>> ListInvited(int limit, CancellationToken cancellation) =>
        (await store.Read(sql => ResidentTable.ListInvited(sql, limit), cancellation)).ConvertAll(Did.Parse);

    /// <summary>Reads a residence, which has no state if the person has never lived here.</summary>
    public async Task<Residence> Read(Did person, CancellationToken cancellation)
    {
        // A read that a removal overtakes ends in the cache that the removal has dropped.
        var residents = GetCache();
        if (residents.TryGetValue(person, out var residence)) return residence;
        residence = await store.Read(sql => ResidentTable.Read(sql, $"{person}"), cancellation);
        if (residence.State == ResidenceState.Resident) residents[person] = residence;
        return residence;
    }

    /// <summary>Refuses as <see cref="MoveIn"/> would refuse a newcomer.</summary>
    public Task CheckMoveIn(string invitation, CancellationToken cancellation) =>
        store.Read(sql => Decide(sql, new Residence(), invitation), cancellation);

    /// <summary>Makes a person a resident, durably. Repeating it uses no further invitation.</summary>
    /// <param name="invitation">A link, its code, or nothing.</param>
    /// <exception cref="CallRefusedException">NOT_A_RESIDENT, INVITATION_INVALID or RESIDENTS_LIMITED.</exception>
    public async Task<Residence> MoveIn(Did person, string invitation, CancellationToken cancellation)
    {
        var known = await Read(person, cancellation);
        if (known.State == ResidenceState.Resident) return known;

        // Those who are refused must not queue for the lock.
        await store.Read(sql => Decide(sql, ResidentTable.Read(sql, known.Person), invitation), cancellation);
        return await store.Commit(Enter, ResidentData.LockName);

        Residence Enter(Sql sql)
        {
            var residence = ResidentTable.Read(sql, known.Person);
            if (Decide(sql, residence, invitation) is { } used)
            {
                InvitationTable.CountUse(sql, used.Id);
                residence.Invitation = used.Id;
            }

            return Change(sql, residence, ResidenceState.Resident, reason: "");
        }
    }

    /// <summary>Adds or removes a person by the operator's order, whatever the policy and the limit.</summary>
    public async Task<Residence> SetState(Did person, ResidenceState state, string reason)
    {
        var residence = await store.Commit(
            sql => Change(sql, ResidentTable.Read(sql, $"{person}"), state, reason), ResidentData.LockName);
        lock (gate) cached = null;
        return residence;
    }

    /// <summary>Lists present and removed residents, in the order of their DIDs.</summary>
    public Task<List<Residence>> List(string after, int limit, CancellationToken cancellation) =>
        store.Read(sql => ResidentTable.List(sql, after, limit), cancellation);

    /// <summary>
    /// Makes residents of those who have data here and no row. Data written by 0.1 has no rows, or the table has
    /// been lost.
    /// </summary>
    internal async Task Adopt(Holdings holdings, CancellationToken cancellation)
    {
        HashSet<string> owners = [];
        foreach (var list in holdings.Owners) owners.UnionWith(await list(cancellation));
        owners.ExceptWith(await store.Read(ResidentTable.ListPersons, cancellation));
        var persons = owners.Where(owner => Did.TryParse(owner, out var did) && did.Method == DidMethod.Vivim);
        foreach (var batch in persons.Chunk(AdoptedPerCommit))
        {
            await store.Commit(sql => ResidentTable.AddMissing(sql, batch, NowMs), ResidentData.LockName);
        }
    }

    /// <returns>The invitation that moving in uses, or null if it needs none.</returns>
    private ResidentInvitation? Decide(Sql sql, Residence residence, string invitation)
    {
        if (residence.State == ResidenceState.Resident) return null;
        var used = invitation.Length > 0 && core.TakesInvitation(residence)
            ? core.RequireValid(InvitationTable.Find(sql, InvitationCode.Hash(invitation)), NowMs)
            : null;
        if (used is null) core.RequireWelcome(residence);
        core.RequireVacancy(ResidentTable.CountPresent(sql));
        return used;
    }

    private Residence Change(Sql sql, Residence residence, ResidenceState state, string reason)
    {
        if (residence.State != state) residence.SinceMs = NowMs;
        residence.State = state;
        residence.Reason = reason;
        ResidentTable.Write(sql, residence);
        return residence;
    }

    private ConcurrentDictionary<Did, Residence> GetCache()
    {
        lock (gate)
        {
            if (cached is null || clock.GetElapsedTime(cachedAt) >= CacheLifetime)
            {
                cached = new();
                cachedAt = clock.GetTimestamp();
            }

            return cached;
        }
    }
}
