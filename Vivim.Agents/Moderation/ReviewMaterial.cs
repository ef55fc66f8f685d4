using Microsoft.Extensions.AI;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Review;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Agents.Moderation;

/// <summary>Looks up what a model or a person must see to judge a moderation task. Thread-safe.</summary>
internal sealed class ReviewMaterial(IPostIndex posts, IContentReview content, AgentStore store, TimeProvider clock)
{
    /// <summary>Room for a phone's photo. A provider that takes less refuses, and a person then decides.</summary>
    private const int MaxPictureBytes = 10 << 20;

    /// <summary>How many further posts of a wave a person gets to see.</summary>
    private const int MaxSamples = 4;

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(15);
    private static readonly string[] PictureTypes = ["image/jpeg", "image/png", "image/webp", "image/gif"];

    /// <summary>Returns a post with what it answers and quotes, or a person's profile and newest posts.</summary>
    public async Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation)
    {
        if (task.BoundArguments.TryGetValue(ModerationTasks.PersonArgument, out var person))
        {
            return await LoadPerson(Did.Parse(person), cancellation);
        }

        if (await FindPost(task, cancellation) is not { } post) return [];
        TaskText?[] texts =
        [
            Describe("post", post),
            await Load("replies to", post.Record.ReplyTo?.Id, cancellation),
            await Load("quotes", post.Record.Quote?.Id, cancellation),
        ];
        return [.. texts.OfType<TaskText>()];
    }

    /// <summary>Adds samples of a decision's wave, each under a relation that counts its posts.</summary>
    public async Task<IReadOnlyList<TaskText>> LoadTexts(Decision decision, CancellationToken cancellation)
    {
        List<TaskText> texts = [.. await LoadTexts(decision.Task, cancellation)];
        var others = await store.Read(tables => WaveLog.ListOthers(tables, decision), cancellation);
        var step = (others.Count + MaxSamples - 1) / MaxSamples;
        for (var i = 0; i < others.Count; i += step)
        {
            if (await Load($"also {i + 1} of {others.Count}", others[i], cancellation) is { } sample) texts.Add(sample);
        }

        return texts;
    }

    /// <summary>Fetches a post's pictures, but for those of a type that no provider takes.</summary>
    /// <exception cref="CallRefusedException">
    /// INVALID_ARGUMENT: a picture cannot be had, so the post cannot be judged yet.
    /// </exception>
    public async Task<IReadOnlyList<DataContent>> LoadPictures(AgentTask task, CancellationToken cancellation)
    {
        if (await FindPost(task, cancellation) is not { Document: { } document } post) return [];
        var files = post.Record.Latest.Files.Attachments
            .Where((_, i) => document.Captions[i].MediaType.StartsWith("image/", StringComparison.Ordinal));
        List<DataContent> pictures = [];
        foreach (var file in files)
        {
            var bytes = await Fetch(file, cancellation)
                ?? throw ErrorReason.InvalidArgument.Because($"the post's picture {file} is too large to show to a model");
            if (PictureTypes.Contains(MediaType.Of(bytes))) pictures.Add(new DataContent(bytes, MediaType.Of(bytes)));
        }

        return pictures;
    }

    /// <summary>The relation counts the files, so that nobody takes a text for all that the post shows.</summary>
    private static TaskText Describe(string relation, IndexedPost post) => new()
    {
        Relation = post.Record.Latest.Files.Attachments.Count is > 0 and var files
            ? $"{relation} (attached files: {files})"
            : relation,
        Id = $"{post.Id}",
        Author = $"{post.Record.Author}",
        Text = post.JoinTexts(),
    };

    private async Task<byte[]?> Fetch(Cid file, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(FetchTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await content.FetchFile(file, MaxPictureBytes, either.Token);
        }
        catch (Exception e) when (e is CallRefusedException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            // Any other reason would count as an outage of the provider.
            throw ErrorReason.InvalidArgument.Because($"the post's picture {file} cannot be fetched: {e.Message}");
        }
    }

    private async Task<IndexedPost?> FindPost(AgentTask task, CancellationToken cancellation) =>
        task.BoundArguments.TryGetValue(ModerationTasks.PostArgument, out var id)
            ? await posts.Find(Hash256.FromHex(id), cancellation)
            : null;

    private async Task<TaskText?> Load(string relation, Hash256? id, CancellationToken cancellation) =>
        id is { } known && await posts.Find(known, cancellation) is { } post ? Describe(relation, post) : null;

    private async Task<IReadOnlyList<TaskText>> LoadPerson(Did person, CancellationToken cancellation)
    {
        var profile = await content.Describe(Target.Of(person), cancellation);
        List<TaskText> texts = [new() { Relation = "profile", Id = $"{person}", Author = $"{person}", Text = profile.Text }];
        foreach (var newest in await content.DescribeContext(Target.Of(person), cancellation))
        {
            if (await Load("has posted", Hash256.FromHex(newest.Target), cancellation) is { } post) texts.Add(post);
        }

        return texts;
    }
}
