using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>Enforces the options that an operator sets for its people, and cannot check in ciphertext.</summary>
internal static class OperatorOptions
{
    /// <param name="options">Null from a node that has none.</param>
    /// <exception cref="VivimException">CHAT_FORBIDDEN.</exception>
    public static void Enforce(ChatMessageOptions? options, MessageEvent sent)
    {
        if (options is null) return;
        var problem = sent switch
        {
            { Edit: not null } when !options.AllowEditing => "has turned off editing (chat.messages.allow-editing)",
            { React.Emoji.Length: > 0 } when !options.AllowReactions =>
                "has turned off reactions (chat.messages.allow-reactions)",
            { Message: { ReplyTo.Length: > 0 } or { ThreadId.Length: > 0 } } when !options.AllowThreads =>
                "has turned off replies (chat.messages.allow-threads)",
            { Message.Attachments.Count: var count } when count > options.MaxAttachments =>
                $"allows {options.MaxAttachments} attachments in a message (chat.messages.max-attachments)",
            _ => null,
        };
        if (problem is not null) throw new VivimException(ErrorReason.ChatForbidden.Name, $"your operator {problem}");
    }
}
