using Vivim.Actors.Residents;
using Vivim.Chain.Trust.Queries;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>Builds a node's <see cref="TrustCircle"/> on demand, and shares it among callers. Thread-safe.</summary>
/// <param name="listAgents">Lists this cluster's agents. They may answer everybody, so they are never trusted.</param>
internal sealed class TrustSurvey(
    ReputationSettings settings,
    AccountReader accounts,
    ScoreQueries scores,
    IResidents residents,
    Func<CancellationToken, Task<HashSet<Did>>> listAgents,
    TimeProvider clock,
    CancellationToken stopping)
{
    /// <summary>A circle is reused for so many times the duration of building it. So a small one is always fresh.</summary>
    private const int ReuseFactor = 20;

    /// <summary>How far trust spreads from the roots.</summary>
    private const int TrustSteps = 2;

    private static readonly TimeSpan MaxReuse = TimeSpan.FromMinutes(5);

    private readonly Lock gate = new();
    private Task<Built>? latest;

    /// <summary>Returns a recent circle. Building one goes on if the caller leaves.</summary>
    public async Task<TrustCircle> GetCircle(CancellationToken cancellation)
    {
        Task<Built> shared;
        lock (gate)
        {
            if (latest is null || IsOutdated(latest)) latest = Task.Run(BuildTimed, CancellationToken.None);
            shared = latest;
        }

        return (await shared.WaitAsync(cancellation)).Circle;
    }

    private bool IsOutdated(Task<Built> build) => build.IsCompletedSuccessfully
        ? clock.GetElapsedTime(build.Result.Ended) >= build.Result.Lifetime
        : build.IsCompleted;

    private async Task<Built> BuildTimed()
    {
        var begun = clock.GetTimestamp();
        var circle = await Build(stopping);
        var lifetime = clock.GetElapsedTime(begun) * ReuseFactor;
        return new Built(circle, clock.GetTimestamp(), lifetime < MaxReuse ? lifetime : MaxReuse);
    }

    private async Task<TrustCircle> Build(CancellationToken cancellation)
    {
        var circle = new TrustCircle();
        var now = clock.GetUtcNow();
        var agents = await listAgents(cancellation);
        await Admit(settings.Seeds, TrustBasis.Seed);
        await Admit(await scores.ListOperators(cancellation), TrustBasis.Operator);
        if (circle.Members.Count == 0 && await accounts.FindFounder(agents, cancellation) is { } founder)
        {
            await Admit([founder], TrustBasis.Founder);
        }

        var limit = circle.Members.Count + TrustCircle.MaxMembers;
        var invited = await residents.ListInvited(TrustCircle.MaxMembers, cancellation);
        for (var step = 0; step < TrustSteps; step++)
        {
            // Anybody may get hold of a link, so an invitation only spares an endorsed person the wait.
            var endorsed = circle.ListEndorsed();
            await Admit(endorsed.Intersect(invited), TrustBasis.Invited, limit);
            await Admit(endorsed, TrustBasis.Endorsed, limit);
        }

        return circle;

        async Task Admit(IEnumerable<Did> candidates, TrustBasis basis, int maxMembers = int.MaxValue)
        {
            foreach (var person in candidates.Except(agents).TakeWhile(_ => circle.Members.Count < maxMembers))
            {
                if (!circle.Consider(person, basis, await accounts.Read(person, cancellation), now)) continue;
                circle.Add(person, await accounts.ListReplies(person, cancellation));
            }
        }
    }

    /// <param name="Ended">A timestamp.</param>
    private sealed record Built(TrustCircle Circle, long Ended, TimeSpan Lifetime);
}
