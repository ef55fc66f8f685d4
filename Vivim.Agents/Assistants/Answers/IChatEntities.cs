using Vivim.Agents.Assistants.V1;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>Reaches a person's entity, on whichever node it lives.</summary>
internal interface IChatEntities
{
    /// <summary>Returns the reply once the outcome is durable.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">
    /// A refusal, or NOT_ANSWERED: the outcome is unknown.
    /// </exception>
    Task<ChatReply> Send(ChatCommand command, CancellationToken cancellation);
}
