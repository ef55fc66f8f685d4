using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Actors;

/// <summary>
/// A chain on real files, in an actor system with a node's serializers, dispatchers and journals.
/// The chain has one validator by default, and a test can make the journals fail.
/// Local messages are not serialized, because Akka's own messages need the disabled JSON fallback.
/// </summary>
public abstract class ActorTests : TestKit
{
    public const string Collection = "actors";

    private protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly DirectoryInfo folder;
    private readonly SqliteChainStore chainStore;
    private readonly SqliteStateStore stateStore;
    private readonly SqliteChainReader reader;

    protected ActorTests(int validators = 1, string logLevel = "WARNING")
        : this(Directory.CreateTempSubdirectory("vivim-actors-"), validators, logLevel)
    {
    }

    private ActorTests(DirectoryInfo folder, int validators, string logLevel)
        : base(Configuration(folder, logLevel), "vivim")
    {
        this.folder = folder;
        ValidatorKeys = [.. Enumerable.Range(0, validators).Select(_ => SigningKey.Generate())];
        Genesis = new GenesisFile
        {
            ChainId = "vivim-test",
            Time = 1_000,
            RulesVersion = 1,
            Validators = [.. ValidatorKeys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
            Parameters = new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 250 },
        };
        chainStore = new SqliteChainStore(FileOf("chain"));
        stateStore = new SqliteStateStore(FileOf("state"));
        reader = new SqliteChainReader(FileOf("chain"));
        var ledger = new NodeLedger(Genesis, chainStore, stateStore, Ed25519Scheme.Instance);
        Ledger = Sys.ActorOf(Props.Create(() => new LedgerActor(ledger, Verified, 0)).WithDispatcher(LedgerActor.Dispatcher), "ledger");
        JournalFaults.Reset();
    }

    private protected IReadOnlyList<SigningKey> ValidatorKeys { get; }

    /// <summary>The first, or only, validator's.</summary>
    private protected SigningKey ValidatorKey => ValidatorKeys[0];

    private protected GenesisFile Genesis { get; }

    private protected IActorRef Ledger { get; }

    private protected IChainReader ChainReader => reader;

    private protected VerifiedSignatures Verified { get; } = new();

    private protected string FileOf(string name) => Path.Combine(folder.FullName, name + ".db");

    /// <summary>Stops an actor, and waits until it is gone.</summary>
    private protected async Task End(IActorRef actor)
    {
        await WatchAsync(actor);
        Sys.Stop(actor);
        await ExpectTerminatedAsync(actor, Patience);
    }

    /// <summary>Signs a registration, the only action that needs no earlier commit. A block includes a later nonce, but it fails.</summary>
    private protected TransactionEnvelope Registration(SigningKey key, ulong nonce)
    {
        var did = Did.OfKey(key.PublicKey).ToString();
        return TransactionEnvelope.Sign(
            new V1.TransactionBody
            {
                ChainId = Genesis.ChainId,
                Sender = did,
                Nonce = nonce,
                ExpiryHeight = 1_000,
                RegisterIdentity = new V1.RegisterIdentity { SigningKey = did, RotationKeys = { did } },
            },
            key);
    }

    /// <summary>Commits a block past the pool and the validator.</summary>
    private protected async Task<Block> Commit(params IReadOnlyList<TransactionEnvelope> envelopes)
    {
        var candidates = envelopes
            .Select(e => Transaction.TryDecode(e, out var transaction, out _) ? transaction : throw new InvalidOperationException())
            .ToList();
        var block = await Ledger.Read(l => l.Assemble(candidates, [], 0, l.Tip.TimeMs + 1, ValidatorKey.PublicKey));
        var (height, id) = (block.Header.Height, block.Id);
        var vote = Vote.Sign(VoteType.Precommit, height, 0, id, Genesis.ChainId, ValidatorKey);
        await Ledger.Ask<BlockCommitted>(
            new CommitBlock(block, new CommitCertificate(height, 0, id, [new CommitSignature(0, vote.Signature)])), Patience);
        return block;
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        // TestKit stops the actors only after this method, so they would go on writing to closed stores.
        Shutdown(3 * Patience, verifySystemShutdown: true);
        reader.Dispose();
        stateStore.Dispose();
        chainStore.Dispose();
        foreach (var key in ValidatorKeys) key.Dispose();
        folder.Delete(recursive: true);
    }

    private static Config Configuration(DirectoryInfo folder, string logLevel)
    {
        var node = TestSettings.Akka(folder, logLevel);
        return ConfigurationFactory.ParseString("akka.loggers = [\"Akka.TestKit.TestEventListener, Akka.TestKit\"]")
            .WithFallback(FaultyJournal.Before("pool", node))
            .WithFallback(FaultyJournal.Before("consensus", node))
            .WithFallback(FaultyJournal.Before("tasks", node))
            .WithFallback(node);
    }
}
