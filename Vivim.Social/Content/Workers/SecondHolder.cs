using Microsoft.Extensions.Logging;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Workers;

/// <summary>
/// Has another member copy an upload before it is acknowledged, so that the loss of this node's disk does not lose it.
/// It asks the members in the order of <see cref="Placement"/>, so the copy is one that stays.
/// </summary>
internal sealed class SecondHolder(ContentStores stores, ContentSources sources, ILogger log)
{
    /// <summary>A member that copies more slowly than this is joined by the next one.</summary>
    private const double MinBytesPerSecond = 16 << 20;

    private static readonly TimeSpan MinPatience = TimeSpan.FromSeconds(5);

    /// <summary>Less than the clients' timeout of a call.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(250);

    private enum Outcome
    {
        Held,
        Slow,
        Failed,
    }

    private TimeProvider Clock => sources.Peers.Clock;

    /// <summary>Returns once two nodes hold the file, or if no other member is up, has room and is able to copy it.</summary>
    /// <param name="survey">What the members held when the file was stored.</param>
    /// <returns>The name of the member that has copied the file, if any.</returns>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE: a copy is still under way.</exception>
    public async Task<string?> Await(ContentFile file, Survey survey, CancellationToken cancellation)
    {
        var replicas = survey.Replicas(file.Cid);
        if (stores.Settings.Replicas < 2 || replicas is not [var only] || only != sources.Local.Name) return null;

        var began = Clock.GetTimestamp();
        var patience = MinPatience + TimeSpan.FromSeconds(file.Size / MinBytesPerSecond);
        var isCopying = false;
        foreach (var name in Placement.Additions(file.Cid, replicas, survey.WithRoom(file.Size), wanted: int.MaxValue))
        {
            var left = MaxWait - Clock.GetElapsedTime(began);
            if (left <= TimeSpan.Zero) throw RefuseForNow(file.Cid);
            if (sources.Peers.Find(name) is not { } member) continue;

            var outcome = await Ask(member, file.Cid, patience < left ? patience : left, cancellation);
            if (outcome == Outcome.Held) return name;
            isCopying |= outcome == Outcome.Slow;
            log.LogWarning("{Node} has not copied the upload {File}: {Outcome}", name, file.Cid, outcome);
        }

        return isCopying ? throw RefuseForNow(file.Cid) : null;
    }

    private static CallRefusedException RefuseForNow(Cid file) => ErrorReason.ContentUnavailable.Because(
        $"{file} is stored, but a second node is still copying it: complete the upload again");

    private async Task<Outcome> Ask(PeerSource member, Cid file, TimeSpan patience, CancellationToken cancellation)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var first = await Task.WhenAny(AwaitAnswer(), Poll(member, file, patience, done.Token));
            return await first;
        }
        finally
        {
            await done.CancelAsync();
        }

        async Task<Outcome> AwaitAnswer() => await member.Hold(file, MaxWait, done.Token) switch
        {
            true => Outcome.Held,
            false => Outcome.Failed,
            null => Outcome.Slow,
        };
    }

    /// <summary>Notices a member that has died, and one of 0.2.0, which copies the file but does not answer.</summary>
    private async Task<Outcome> Poll(PeerSource member, Cid file, TimeSpan patience, CancellationToken cancellation)
    {
        var began = Clock.GetTimestamp();
        while (Clock.GetElapsedTime(began) < patience)
        {
            await Task.Delay(PollPause, Clock, cancellation);
            if (await member.Inventory([file], keep: false, cancellation) is not { } inventory) return Outcome.Failed;
            if (inventory.Holdings is [Holding.Whole]) return Outcome.Held;
        }

        return Outcome.Slow;
    }
}
