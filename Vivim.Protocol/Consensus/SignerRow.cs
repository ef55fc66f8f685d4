using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Consensus;

/// <summary>
/// Everything that a consensus key has signed at its current height, and its lock (docs/spec/consensus.md). A validator sends a message
/// only after the row that contains it is durable. After a crash, it resends the stored messages and never recreates them.
/// The row also stores the votes that justify the validator's state. If a power cut lost them, nobody could prove a locked block's polka
/// (L28) or justify this validator's later round (L55).
/// </summary>
/// <param name="Version">Counts the writes. A writer with a stale version belongs to another incarnation and must stop.</param>
public sealed record SignerRow(
    ulong Version, ulong Height, uint Round, Step Step, Standing Standing, IReadOnlyList<Proposal> Proposals, IReadOnlyList<Vote> Votes)
{
    private const int MaxMessages = 3 * ((int)ProposerRotation.MaxRound + 1);

    /// <summary>The row of a key that has signed nothing.</summary>
    public static readonly SignerRow Initial = new(0, 0, 0, Step.Propose, Standing.Initial, [], []);

    /// <summary>Whether the key signs nothing more at <see cref="Height"/>.</summary>
    public bool IsClosed => Round == ProposerRotation.MaxRound && Step == Step.Precommit;

    /// <summary>Returns the row of a key that may have signed anything up to a height, and nothing above it.</summary>
    public static SignerRow ClosedAt(ulong height) =>
        new(1, height, ProposerRotation.MaxRound, Step.Precommit, Standing.Initial, [], []);

    /// <summary>The next row with one more message at (height, round, step).</summary>
    /// <exception cref="SignerRegressionException">That step, or a later one, has been signed already.</exception>
    public SignerRow With(ulong height, uint round, Step step, Standing standing, Proposal? proposal, Vote? vote)
    {
        var isFirst = Version == 0;
        if (!isFirst && (height, round, (byte)step).CompareTo((Height, Round, (byte)Step)) <= 0)
            throw new SignerRegressionException(
                $"the key has signed at height {Height}, round {Round}, step {Step}; it will not sign at {height}, {round}, {step}");
        var sameHeight = height == Height;
        IReadOnlyList<Proposal> proposals = [.. sameHeight ? Proposals : [], .. proposal is null ? [] : new[] { proposal }];
        IReadOnlyList<Vote> votes = [.. sameHeight ? Votes : [], .. vote is null ? [] : new[] { vote }];
        return new SignerRow(Version + 1, height, round, step, standing, proposals, votes);
    }

    /// <summary>The bytes that a validator makes durable before it sends a message.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(1024).U64(Version).U64(Height).U32(Round).U8((byte)Step);
        Encode(writer, Standing.Locked);
        Encode(writer, Standing.Valid);
        Encode(writer, Standing.Grounds);
        writer.U32((uint)Proposals.Count);
        foreach (var proposal in Proposals) proposal.Encode(writer);
        Encode(writer, Votes);
        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The stored bytes are damaged.</exception>
    public static SignerRow FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (version, height, round, step) = (reader.U64(), reader.U64(), reader.U32(), (Step)reader.U8());
        if (!Enum.IsDefined(step)) throw new MalformedException($"{(byte)step} is not a step");
        var standing = new Standing(DecodeRoundValue(ref reader), DecodeRoundValue(ref reader), DecodeVotes(ref reader));
        var proposals = new Proposal[reader.Count(MaxMessages, 1)];
        for (var i = 0; i < proposals.Length; i++) proposals[i] = Proposal.Decode(ref reader);
        var votes = DecodeVotes(ref reader);
        reader.End();
        return new SignerRow(version, height, round, step, standing, proposals, votes);
    }

    private static void Encode(CanonicalWriter writer, IReadOnlyList<Vote> votes)
    {
        writer.U32((uint)votes.Count);
        foreach (var vote in votes) vote.Encode(writer);
    }

    private static Vote[] DecodeVotes(ref CanonicalReader reader)
    {
        var votes = new Vote[reader.Count(MaxMessages, 1)];
        for (var i = 0; i < votes.Length; i++) votes[i] = Vote.Decode(ref reader);
        return votes;
    }

    private static void Encode(CanonicalWriter writer, RoundValue value) => writer.I32(value.Round).Hash(value.Value ?? Hash256.Zero);

    private static RoundValue DecodeRoundValue(ref CanonicalReader reader)
    {
        var round = reader.I32();
        var value = reader.Hash();
        if (round < -1 || (round == -1 && !value.IsZero)) throw new MalformedException($"round {round} has no value {value}");
        return round == -1 ? RoundValue.None : new RoundValue(round, value);
    }
}

/// <summary>A key was asked to sign for a step at which it may already have signed a different message.</summary>
public sealed class SignerRegressionException(string message) : Exception(message);
