using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution;

/// <summary>The price of a registration by work (docs/decisions/chain.md). It doubles with each sixteenth of the window's open half.</summary>
/// <param name="Anchor">The block id that dates new work.</param>
/// <param name="FormerAnchor">The anchor before it, which still counts.</param>
/// <param name="Count">Registrations by work in the window of the next block.</param>
public readonly record struct WorkBook(Hash256 Anchor, Hash256 FormerAnchor, uint Count)
{
    /// <summary>
    /// Slots from one anchor to the next. An anchor in every block would change the state, and keep an idle chain busy.
    /// </summary>
    public const ulong AnchorSlots = 50;

    private const ulong Steps = 16;

    /// <summary>All zeros where registrations are free.</summary>
    public static WorkBook Read(IStateReader state)
    {
        if (state.Get(StateKey.Work) is not { } bytes) return default;
        var reader = new CanonicalReader(bytes);
        return new WorkBook(reader.Hash(), reader.Hash(), reader.U32());
    }

    /// <summary>As the state keeps it.</summary>
    public byte[] ToBytes() => new CanonicalWriter(68).Hash(Anchor).Hash(FormerAnchor).U32(Count).ToArray();

    /// <summary>The zero bits that the next work needs; 0 where registrations are free.</summary>
    public uint Bits(ChainParameters parameters) =>
        parameters.RegistrationWorkBits == 0 ? 0 : parameters.RegistrationWorkBits + (uint)(Count * Steps / OpenHalf(parameters));

    /// <summary>Why a transaction's work does not pay now; null where it does, and where the transaction has no work.</summary>
    public Refusal? Check(Transaction transaction, BlockTerms terms)
    {
        var parameters = terms.Parameters;
        if (transaction.Action is not PaidRegistrationAction { Work: { } work } paid) return null;
        if (Count >= OpenHalf(parameters))
        {
            var limit = ErrorMetadata.OfLimit(OpenHalf(parameters), "registrations");
            return terms.Postpone(RefusalReason.RegistrationsExceeded, "the rest of this window is for invited keys", limit);
        }

        var pays = (work.Anchor == Anchor || work.Anchor == FormerAnchor)
            && work.Bits(paid.Identity, transaction.Nonce) >= Bits(parameters);
        return pays
            ? null
            : new(RefusalReason.RegistrationUnpaid, $"the chain asks for work of {Bits(parameters)} bits on the anchor {Anchor}");
    }

    /// <summary>The book after an included transaction, also one that fails.</summary>
    public WorkBook After(Transaction transaction) =>
        transaction.Action is PaidRegistrationAction { Work: not null } ? this with { Count = Count + 1 } : this;

    /// <summary>Renews anchor and price for the next block, where that is due.</summary>
    /// <param name="finalityDepth">On a mined chain, work is so many heights older when it is executed.</param>
    internal static void Finish(BlockEffects block, in Hash256 parentId, ulong finalityDepth)
    {
        if (block.Parameters.RegistrationWorkBits == 0 || !block.ClosesSlot) return;
        var (before, next) = (Read(block.State), block.NextSlot);
        var isDue = next % (AnchorSlots + finalityDepth) == 0;
        var book = isDue ? before with { Anchor = parentId, FormerAnchor = before.Anchor } : before;
        if (next % block.Parameters.QuotaWindowHeights == 0) book = book with { Count = 0 };
        if (book != before) block.State.Set(StateKey.Work, book.ToBytes());
    }

    /// <summary>Opens or closes the book if the next height's parameters begin or end the price.</summary>
    internal static void Reprice(BlockEffects block, ChainParameters next, in Hash256 parentId)
    {
        var isPriced = next.RegistrationWorkBits > 0;
        if (isPriced == (block.Parameters.RegistrationWorkBits > 0)) return;
        block.State.Set(StateKey.Work, isPriced ? new WorkBook(parentId, parentId, 0).ToBytes() : null);
    }

    private static uint OpenHalf(ChainParameters parameters) => Math.Max(1, parameters.MaxRegistrations / 2);
}
