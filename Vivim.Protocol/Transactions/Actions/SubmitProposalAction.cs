using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender asks the validators to decide on <paramref name="Action"/>.</summary>
/// <param name="Content">The whole <c>SubmitProposal</c> message, which the state keeps.</param>
public sealed record SubmitProposalAction(GovernanceAction Action, ulong Deposit, bool IsExpedited, ByteString Content)
    : TransactionAction
{
    /// <summary>The longest title, in bytes.</summary>
    public const int MaxTitleBytes = 200;

    /// <summary>The longest description, in bytes.</summary>
    public const int MaxDescriptionBytes = 2_000;

    /// <inheritdoc/>
    public override ulong Outlay => Deposit;

    /// <summary>Validates a proposal's form. Whether its action is possible depends on the chain.</summary>
    /// <exception cref="MalformedException">No chain would take it.</exception>
    public static SubmitProposalAction FromMessage(V1.SubmitProposal message)
    {
        var action = GovernanceAction.Read(message);
        Fields.Line(message.Title, MaxTitleBytes, "a title");
        if (System.Text.Encoding.UTF8.GetByteCount(message.Description) > MaxDescriptionBytes
            || message.Description.Any(c => char.IsControl(c) && c != '\n'))
        {
            throw new MalformedException(
                $"a description has at most {MaxDescriptionBytes} bytes, and no control characters but line feeds");
        }

        if (message.Deposit is 0 or > TokenAmount.MaxSupply)
        {
            throw new MalformedException($"a deposit is 1 to {TokenAmount.MaxSupply} units, not {message.Deposit}");
        }

        return message.Expedited && !action.MayBeExpedited
            ? throw new MalformedException("only a cancellation, a jailing and a stop of the agents may be expedited")
            : new SubmitProposalAction(action, message.Deposit, message.Expedited, message.ToByteString());
    }

    internal static Refusal? Decode(V1.SubmitProposal message, out TransactionAction? action) =>
        Fields.Read(() => FromMessage(message), out action);
}
