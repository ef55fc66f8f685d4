using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>Copies a person's posts, profile and follows. The texts come from the files that the chain proves.</summary>
internal sealed class PublicCopier(VivimClient client, Did person, FileCopier files, PersonNames names)
{
    private const uint FollowsPerPage = 1_000;

    public List<CopiedPost> CopyPosts(PublishedFiles published) =>
        [.. published.Posts.OrderByDescending(post => post.Record.Created).Select(Copy)];

    public async Task<CopiedPeople> CopyPeopleAsync(PublishedFiles published, CancellationToken cancellationToken)
    {
        var following = await ListAsync("follows", async token =>
        {
            var page = await client.ListFollowingAsync(person, FollowsPerPage, token, cancellationToken);
            return new PersonPage(page.Following.Select(one => one.Did), page.NextPageToken);
        });
        var followers = await ListAsync("followers", async token =>
        {
            var page = await client.ListFollowersAsync(person, FollowsPerPage, token, cancellationToken);
            return new PersonPage(page.Followers.Select(one => one.Did), page.NextPageToken);
        });
        var friends = await ListAsync("friends", async token =>
        {
            var page = await client.People().ListFriendsAsync(person, pageToken: token, cancellationToken: cancellationToken);
            return new PersonPage(page.Profiles.Select(one => one.Did), page.NextPageToken);
        });
        await names.LoadAsync([.. following, .. followers, .. friends], cancellationToken);

        var profile = published.Profile is null ? null : Open(published.Profile, DocumentKind.Profile);
        var pictures = published.Profile is null ? [] : CopyFiles(published.Profile, profile, "media/profile");
        return new CopiedPeople(
            new CopiedProfile($"{person}", profile?.Name ?? "", profile?.Text ?? "", pictures),
            following.ConvertAll(names.Describe),
            followers.ConvertAll(names.Describe),
            friends.ConvertAll(names.Describe));
    }

    private static async Task<List<string>> ListAsync(string items, Func<string, Task<PersonPage>> read)
    {
        List<string> persons = [];
        var pages = new PageTokens(items);
        do
        {
            var page = await read(pages.Token);
            persons.AddRange(page.Persons);
            pages.MoveTo(page.NextToken);
        }
        while (pages.HasMore);
        return persons;
    }

    private CopiedPost Copy(ProvenPost post)
    {
        var record = post.Record;
        var time = AccountCopy.FormatTime(record.TimeMs);
        var start = $"media/{time[..10]}";
        var document = record.IsRepost ? null : Open(record.Latest, DocumentKind.Post);
        var text = document is { Warning.Length: > 0 } ? $"CW: {document.Warning}\n\n{document.Text}".TrimEnd('\n') : document?.Text;
        var attachments = CopyFiles(record.Latest, document, start);
        return new CopiedPost(
            $"{post.Id}", time, record.IsRepost ? "" : text, attachments, record.ReplyTo?.Id.ToString(), record.Quote?.Id.ToString());
    }

    private List<CopiedFile> CopyFiles(Revision revision, Document? document, string start)
    {
        var attachments = revision.Files.Attachments.Select((cid, number) =>
        {
            var caption = document?.Captions[number] ?? new Caption(MediaType.Unknown, "");
            return files.Copy(new CopiedFile($"{cid}", caption.MediaType, Name: "", caption.Alt), start);
        });
        return [.. attachments];
    }

    /// <summary>The chain takes any CID, so a revision may name a file that is no document.</summary>
    private Document? Open(Revision revision, DocumentKind kind)
    {
        try
        {
            return files.Read(revision.Files.Document, Document.MaxSize) is { } bytes ? revision.Open(bytes, person, kind) : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    private sealed record PersonPage(IEnumerable<string> Persons, string NextToken);
}
