using System.Text.Json;
using System.Text.Json.Serialization;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>The input of a moderation task.</summary>
/// <param name="Post">Empty if the task is about a person.</param>
/// <param name="Value">The label that is appealed, or that the reporters ask for. Otherwise empty.</param>
/// <param name="Reporters">How many accounts have reported the post.</param>
internal sealed record ModerationCase(string Post, uint Revision, string Value = "", int Reporters = 0)
{
    /// <summary>How many of the reporters are trusted. Each of those counts twice.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int TrustedReporters { get; init; }

    public static ModerationCase Parse(AgentTask task) =>
        Invariant.Present(
            JsonSerializer.Deserialize<ModerationCase>(task.Input, JsonSerializerOptions.Web), "a task has a case");
}

/// <summary>Creates the tasks of the moderation agent. The same facts always give the same id.</summary>
internal static class ModerationTasks
{
    public const string ReviewPost = "review_post";
    public const string ReviewReport = "review_report";
    public const string ReviewAppeal = "review_appeal";
    public const string LiftOutdatedLabel = "lift_outdated_label";
    public const string ReviewPerson = "review_person";
    public const string ReviewPersonAppeal = "review_person_appeal";

    /// <summary>The bound argument that names a task's post.</summary>
    public const string PostArgument = "post";

    /// <summary>The bound argument that names a task's person.</summary>
    public const string PersonArgument = "person";

    /// <summary>A person has no revisions, so new reports reopen their case after this time.</summary>
    private const long PersonRepeatMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>Only these tasks have cohorts, so that the audit counts each revision once.</summary>
    /// <param name="followers">The author's.</param>
    public static AgentTask CreateReview(IndexedPost post, uint followers)
    {
        var task = Create(ReviewPost, Describe(post), "Review", priority: 50);
        task.Cohorts["script"] = new PostText(post.JoinTexts()).FindMainScript();
        task.Cohorts["followers"] = followers switch
        {
            < 10 => "0-9",
            < 100 => "10-99",
            _ => "100+",
        };
        return task;
    }

    /// <summary>A revision gets at most two such tasks, however many reports follow.</summary>
    public static AgentTask CreateReport(IndexedPost post, ModerationCase reports, bool isEscalated)
    {
        var facts = reports with { Post = $"{post.Id}", Revision = post.Record.Edits };
        var task = Create(ReviewReport, facts, "Review the reports of", priority: 40);
        task.Id += isEscalated ? "/escalated" : "/first";
        return task;
    }

    /// <param name="capability"><see cref="ReviewAppeal"/> or <see cref="LiftOutdatedLabel"/>.</param>
    public static AgentTask CreateAppeal(string capability, IndexedPost post, string value, LabelRecord? label = null)
    {
        var task = Create(capability, Describe(post) with { Value = value }, $"Appeal against '{value}' on", priority: 60);
        task.BoundArguments["value"] = value;
        task.BoundArguments["revision"] = $"{post.Record.Edits}";

        // A restored label can be appealed again.
        if (label is not null) task.Id += $"/{Hash256.Of(label.ToBytes()).ToString()[..16]}";
        return task;
    }

    /// <summary>A person gets at most two such tasks a week, however many reports follow.</summary>
    public static AgentTask CreateReport(Did person, ModerationCase reports, bool isEscalated)
    {
        var task = Create(ReviewPerson, person, reports, "Review the reports of", priority: 40);
        task.Id += isEscalated ? "/escalated" : "/first";
        task.RepeatAfterMs = PersonRepeatMs;
        return task;
    }

    /// <summary>Creates the task for a person's appeal against a label on themselves.</summary>
    public static AgentTask CreateAppeal(Did person, LabelRecord label)
    {
        var task =
            Create(ReviewPersonAppeal, person, new("", 0, label.Value), $"Appeal against '{label.Value}' on", priority: 60);
        task.BoundArguments["value"] = label.Value;
        task.Id += $"/{Hash256.Of(label.ToBytes()).ToString()[..16]}";
        return task;
    }

    private static AgentTask Create(string capability, Did person, ModerationCase facts, string summary, int priority) =>
        new()
        {
            Id = $"{capability}/{person}",
            Capability = capability,
            Summary = $"{summary} {person}",
            Input = JsonSerializer.Serialize(facts, JsonSerializerOptions.Web),
            Priority = priority,
            BoundArguments = { [PersonArgument] = $"{person}" },
        };

    private static ModerationCase Describe(IndexedPost post) => new($"{post.Id}", post.Record.Edits);

    private static AgentTask Create(string capability, ModerationCase facts, string summary, int priority) => new()
    {
        Id = $"{capability}/{facts.Post}/{facts.Revision}",
        Capability = capability,
        Summary = $"{summary} post {facts.Post[..12]}",
        Input = JsonSerializer.Serialize(facts, JsonSerializerOptions.Web),
        Priority = priority,
        BoundArguments = { [PostArgument] = facts.Post },
    };
}
