using Akka.Actor;

namespace Vivim.Chain.Consensus;

/// <summary>Repeats this node's delegations for as long as its actors run. When the repeats stop, peers turn to another node.</summary>
internal sealed class SpeakerBeat : ReceiveActor, IWithTimers
{
    public SpeakerBeat(ForeignValidators foreign) => Receive<Tick>(_ => foreign.Tick());

    public ITimerScheduler Timers { get; set; } = null!;

    private sealed record Tick : INoSerializationVerificationNeeded;

    protected override void PreStart() =>
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TimeSpan.Zero, ForeignValidators.TickInterval);
}
