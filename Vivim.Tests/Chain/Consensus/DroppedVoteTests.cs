using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Event;
using Vivim.Chain.Consensus;
using Vivim.Faults.Table;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.Consensus;

/// <summary>What an operator learns of the votes that one of four validators gets. The other three do not run.</summary>
[Collection(Collection)]
[SystemTest(SystemPart.Node)]
public sealed class DroppedVoteTests : ActorTests
{
    private readonly SqliteSignerStore signers;
    private readonly IActorRef validator;

    public DroppedVoteTests()
        : base(validators: 4, logLevel: "DEBUG")
    {
        signers = new SqliteSignerStore(FileOf("signer"));
        signers.Create(ValidatorKey.PublicKey, SignerRow.Initial);
        var (nobody, timeouts) = (CreateTestProbe().Ref, new ConsensusTimeouts(Patience, Patience, Patience));
        var settings = new ValidatorSettings(Ledger, nobody, nobody, signers, timeouts, TimeProvider.System);
        validator = Sys.ActorOf(Props.Create(() => new ValidatorActor(ValidatorKey, settings)));
        Sys.EventStream.Subscribe<LogEvent>(TestActor);
    }

    [Fact]
    public async Task A_dropped_vote_has_its_reason_in_the_counter_and_in_the_log()
    {
        var counted = new ConcurrentQueue<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, hearing) =>
        {
            if (instrument.Name == "vivim.messages.dropped") hearing.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => counted.Enqueue($"{tags[0].Value} {tags[1].Value}"));
        listener.Start();
        using var stranger = SigningKey.Generate();
        var good = Prevote(null, ValidatorKeys[1]);
        Send(good);

        (Vote, string)[] dropped =
        [
            (good with { Round = 1 }, "bad-signature"), (good, "duplicate"), (good with { Height = 9 }, "other-height"),
            (good with { Round = uint.MaxValue }, "malformed"), (Prevote(null, stranger), "not-a-validator"),
        ];
        foreach (var (vote, reason) in dropped)
        {
            Send(vote);
            var line = await LineAsync(text => text.StartsWith("dropped", StringComparison.Ordinal));
            Assert.Equal($"dropped the message voted of {vote.Validator}: {reason}", Assert.IsType<Debug>(line).Message.ToString());
            Assert.Contains($"voted {reason}", counted);
        }
    }

    [Fact]
    public async Task The_fault_table_finds_double_signing_in_what_a_validator_logs()
    {
        Send(Prevote(null, ValidatorKeys[1]));
        Send(Prevote(Hash256.Of("another"u8), ValidatorKeys[1]));

        Assert.IsType<Error>(await LineAsync(FaultRun.TellsOfDoubleSigning));
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        signers.Dispose();
    }

    private Vote Prevote(Hash256? block, SigningKey key) => Vote.Sign(VoteType.Prevote, 1, 0, block, Genesis.ChainId, key);

    private void Send(Vote vote) =>
        validator.Tell(new DeliverMessage(ValidatorKey.PublicKey, vote.Validator, new ConsensusMessage.Voted(vote)));

    private ValueTask<LogEvent> LineAsync(Func<string, bool> isWanted) =>
        FishForMessageAsync<LogEvent>(line => isWanted($"{line.Message}"), Patience);
}
