using Vivim.Client;
using Vivim.Devices.Replicas;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>
/// Copies a person's drafts, lists and bookmarks, and what their assistant keeps. An operator that refuses the latter does
/// not keep the person from leaving.
/// </summary>
internal sealed class NoteCopier(VivimClient client, SigningKey key, List<string> lacks)
{
    public async Task<CopiedNotes> CopyNotesAsync(Replica replica, CancellationToken cancellationToken)
    {
        var losers =
            from conflict in replica.ListConflicts()
            where conflict.Key.Document == Documents.Drafts
            from loser in conflict.Outcome.Losers
            where loser.Value is not null
            select new CopiedDraft(conflict.Key.Name, loser.Value!);
        var drafts = replica.List(Documents.Drafts).Select(draft => new CopiedDraft(draft.Key.Name, draft.Value)).Union(losers);
        var lists = replica.List(Documents.Lists).GroupBy(entry => entry.Key.Name, entry => entry.Key.Item);
        var bookmarks = replica.List(Documents.Bookmarks).OrderByDescending(entry => entry.ChangedMs)
            .Select(entry => new CopiedBookmark(entry.Key.Name, entry.Value, entry.ChangedMs));
        List<CopiedNote> notes = [];
        await TryAsync("the notes for your assistant", async () =>
        {
            var recalled = await client.Ai(key).RecallAsync(new V1.RecallRequest(), cancellationToken);
            notes.AddRange(recalled.Notes.Select(note => new CopiedNote(AccountCopy.FormatTime(note.AtMs), note.Text)));
        });
        return new CopiedNotes([.. drafts], [.. lists.Select(list => new CopiedList(list.Key, [.. list]))], [.. bookmarks], notes);
    }

    /// <summary>Copies each thread with the assistant as a conversation, also the questions that an edit has replaced.</summary>
    public async Task<List<CopiedConversation>> CopyThreadsAsync(
        CopiedPerson self, CopyNames names, CancellationToken cancellationToken)
    {
        var chat = client.Chat(key);
        List<CopiedConversation> threads = [];
        await TryAsync("threads with your assistant", async () =>
        {
            foreach (var thread in (await chat.ListThreadsAsync(cancellationToken)).Threads)
            {
                var name = $"Assistant: {thread.Title}";
                var messages = (await ReadAsync(chat, thread.Id, cancellationToken)).ConvertAll(
                    one => new CopiedMessage($"{one.Number}", AccountCopy.FormatTime(one.CreatedMs), "message", self, one.Text)
                    {
                        Ai = one.Role == V1.ChatAuthor.Assistant ? "assistant" : "",
                    });
                threads.Add(new CopiedConversation($"assistant:{thread.Id}", name, names.NamePage(name), messages));
            }
        });
        return threads;
    }

    private static async Task<List<V1.ChatThreadMessage>> ReadAsync(
        ChatClient chat, string thread, CancellationToken cancellationToken)
    {
        var messages = (await chat.ReadThreadAsync(thread, before: 0, cancellationToken)).Messages.ToList();
        while (messages is [{ Number: > 1 and var first }, ..])
        {
            var page = await chat.ReadThreadAsync(thread, first, cancellationToken);
            if (page.Messages is not [var oldest, ..] || oldest.Number >= first) break;
            messages.InsertRange(0, page.Messages);
        }

        return messages;
    }

    private async Task TryAsync(string part, Func<Task> copy)
    {
        try
        {
            await copy();
        }
        catch (VivimException e) when (!e.IsTransient)
        {
            lacks.Add($"{part}: {e.Message}");
        }
    }
}
