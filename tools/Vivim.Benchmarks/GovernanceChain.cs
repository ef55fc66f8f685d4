using System.Diagnostics;
using Vivim.Client;
using Vivim.Ledger;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>What one block has cost.</summary>
internal readonly record struct BlockCost(TimeSpan Time, long AllocatedBytes);

/// <summary>A ledger with tokens on SQLite. The first validator has enough power to certify blocks alone.</summary>
internal sealed class GovernanceChain : IDisposable
{
    private const string ChainId = "vivim-bench";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-governance-");
    private readonly Dictionary<Did, ulong> nonces = [];
    private readonly SqliteChainStore blocks;
    private readonly SqliteStateStore values;
    private readonly NodeLedger ledger;

    /// <param name="epochHeights">Null for authority. Otherwise stake elects, and each epoch pays rewards.</param>
    public GovernanceChain(int validators, ulong? epochHeights = null)
    {
        Validators = [.. Enumerable.Range(0, validators).Select(_ => SigningKey.Generate())];
        var dids = Validators.Select(key => $"{Did.OfKey(key.PublicKey)}").ToList();
        var genesis = new GenesisFile
        {
            ChainId = ChainId,
            Time = 1_700_000_000_000,
            RulesVersion = 3,
            Validators = [.. dids.Select((did, index) => new GenesisValidator(did, index == 0 ? 1_000UL : 1))],
            VotingPower = epochHeights is null ? GenesisFile.ProofOfAuthority : GenesisFile.ProofOfStake,
            Parameters = new ChainParameters { QuotaActions = 1_000_000, MaxRegistrations = 1_000_000 },
            Tokens = new TokenAllocation
            {
                Accounts = [.. dids.Select(did => new AllocatedAccount(did, 1_000_000 * TokenAmount.UnitsPerViv))],
                Treasury = 10_000_000 * TokenAmount.UnitsPerViv,
                Parameters = new() { EpochHeights = epochHeights ?? 600, IssuancePpb = 10_000, MinParticipationPpm = 0 },
            },
        };
        blocks = new SqliteChainStore(Path.Combine(folder.FullName, "chain.db"));
        values = new SqliteStateStore(Path.Combine(folder.FullName, "state.db"));
        ledger = new NodeLedger(genesis, blocks, values, Ed25519Scheme.Instance);
    }

    public IReadOnlyList<SigningKey> Validators { get; }

    public ulong Height => ledger.Tip.Height;

    /// <summary>Signs with the sender's next nonce.</summary>
    /// <param name="sender">Null for the key's own did:key.</param>
    public TransactionEnvelope Sign(SigningKey key, V1.TransactionBody body, Did? sender = null)
    {
        var did = sender ?? Did.OfKey(key.PublicKey);
        body.ChainId = ChainId;
        body.Sender = $"{did}";
        body.Nonce = nonces.GetValueOrDefault(did);
        body.ExpiryHeight = Person.DefaultExpiry;
        nonces[did] = body.Nonce + 1;
        return TransactionEnvelope.Sign(body, key);
    }

    /// <summary>
    /// Decodes, assembles, verifies, executes and stores a block in which every transaction must succeed.
    /// </summary>
    /// <param name="after">The time since the last block, by default a second.</param>
    public BlockCost Commit(IEnumerable<TransactionEnvelope> transactions, TimeSpan? after = null)
    {
        var envelopes = transactions.ToList();
        var timeMs = ledger.Tip.TimeMs + (long)(after?.TotalMilliseconds ?? 1_000);
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var start = Stopwatch.GetTimestamp();

        var block = ledger.Assemble(envelopes.Select(Decode), [], 0, timeMs, ledger.Tip.Proposers.Proposer(0));
        var signer = Validators[0];
        var vote = Vote.Sign(VoteType.Precommit, block.Header.Height, 0, block.Id, ChainId, signer);
        var signature = new CommitSignature((ushort)ledger.Tip.Validators.IndexOf(signer.PublicKey), vote.Signature);
        var result = ledger.Commit(
            block, new CommitCertificate(block.Header.Height, 0, block.Id, [signature]), static _ => false);

        var cost = new BlockCost(Stopwatch.GetElapsedTime(start), GC.GetTotalAllocatedBytes(precise: true) - allocated);
        var succeeded = result.Receipts.Count(receipt => receipt.Code == ReceiptCode.Ok);
        return succeeded == envelopes.Count
            ? cost
            : throw new InvalidOperationException(
                $"{succeeded} of {envelopes.Count} transactions succeeded in block {block.Header.Height}");
    }

    public void Dispose()
    {
        values.Dispose();
        blocks.Dispose();
        foreach (var key in Validators) key.Dispose();
        folder.Delete(recursive: true);
    }

    private static Transaction Decode(TransactionEnvelope envelope) =>
        Transaction.TryDecode(envelope, out var transaction, out var refusal)
            ? transaction
            : throw new InvalidOperationException(refusal.Message);
}
