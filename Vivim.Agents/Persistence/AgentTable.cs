using Google.Protobuf;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>Each agent's state, and the emergency stop of all.</summary>
internal sealed class AgentTable(Sql sql, LogTable log, long nowMs)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_state (name TEXT PRIMARY KEY, running INTEGER NOT NULL, record BYTEA NOT NULL);
        CREATE TABLE IF NOT EXISTS agent_stop (id INTEGER PRIMARY KEY, record BYTEA NOT NULL);
        """;

    /// <summary>Returns an agent's record, which is blank before its first start.</summary>
    public AgentRecord Get(string name) => sql
        .Query("SELECT record FROM agent_state WHERE name = @p0", row => AgentRecord.Parser.ParseFrom((byte[])row[0]), name)
        .FirstOrDefault() ?? new AgentRecord { Name = name };

    /// <summary>Changes an agent's record, and returns it.</summary>
    public AgentRecord Update(string name, Action<AgentRecord> change)
    {
        var record = Get(name);
        change(record);
        sql.Execute(
            """
            INSERT INTO agent_state (name, running, record) VALUES (@p0, @p1, @p2)
            ON CONFLICT (name) DO UPDATE SET running = @p1, record = @p2
            """,
            name, record.Running ? 1 : 0, record.ToByteArray());
        return record;
    }

    public void Delete(string name) => sql.Execute("DELETE FROM agent_state WHERE name = @p0", name);

    /// <summary>Lists the records of all agents, without people's delegates.</summary>
    public List<AgentRecord> List() => sql.Query(
        $"SELECT record FROM agent_state WHERE length(name) <= {AgentDefinition.MaxNameLength}",
        row => AgentRecord.Parser.ParseFrom((byte[])row[0]));

    /// <summary>Lists the running agents, without people's delegates.</summary>
    public List<string> ListRunning() => sql.Query(
        $"SELECT name FROM agent_state WHERE running = 1 AND length(name) <= {AgentDefinition.MaxNameLength} ORDER BY name",
        row => row.GetString(0));

    public EmergencyStop ReadStop() =>
        sql.Query("SELECT record FROM agent_stop", row => EmergencyStop.Parser.ParseFrom((byte[])row[0])).FirstOrDefault()
            ?? new();

    /// <summary>People read it too, in their chats.</summary>
    public static CallRefusedException CreateStopRefusal() =>
        ErrorReason.AgentsStopped.Because("the emergency stop holds; an operator ends it with: vivim agents resume");

    /// <exception cref="CallRefusedException">AGENTS_STOPPED.</exception>
    public void RequireNoStop()
    {
        if (ReadStop().Stopped) throw CreateStopRefusal();
    }

    /// <summary>Returns the record of an agent that no stop holds.</summary>
    /// <param name="isOverride">Whether a person has ordered the work. Only the emergency stop holds it back.</param>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED.</exception>
    public AgentRecord RequireActive(string name, bool isOverride = false)
    {
        RequireNoStop();
        var record = Get(name);
        return record.Running || isOverride
            ? record
            : throw ErrorReason.AgentsStopped.Because($"the agent {name} is stopped");
    }

    /// <summary>Stops an agent if it is running, and logs that. Either way, it no longer starts by itself.</summary>
    public void Stop(string name, string by, string reason)
    {
        var before = Get(name);
        if (!before.Running && AgentDefinition.IsDelegate(name)) return;
        Update(name, record =>
        {
            record.Running = false;
            record.WasStopped = true;
        });
        if (!before.Running) return;
        log.Append(new() { Kind = DecisionLogKind.AgentStopped, Agent = name, By = by, Detail = reason });
        EndAutomatic(name);
    }

    /// <summary>
    /// Ends an automatic run, after the entry in the log that says why. The new revision lifts the run's restrictions.
    /// </summary>
    public void EndAutomatic(string name) => Update(name, record =>
    {
        if (record.IsAutomatic && !record.IsStartUnlogged) record.Revision = log.Head.Sequence;
        record.IsAutomatic = false;
        record.IsStartUnlogged = false;
    });

    /// <summary>Stores a stop late. Every node does so, and none may overrule a start or resume that has come since.</summary>
    public void StorePending(PendingStop stop)
    {
        if (stop.Agent.Length > 0)
        {
            if (Get(stop.Agent).StartedMs <= stop.AtMs) Stop(stop.Agent, stop.By, stop.Reason);
            return;
        }

        var last = ReadStop();
        var isSettled = last.Stopped ? last.IncludesPrograms || !stop.IncludesPrograms : last.AtMs > stop.AtMs;
        if (!isSettled) SetStop(isStopped: true, stop.By, stop.Reason, stop.IncludesPrograms);
    }

    /// <summary>Begins or ends the emergency stop, and logs it.</summary>
    public EmergencyStop SetStop(bool isStopped, string by, string reason, bool includePrograms = false)
    {
        var stop = new EmergencyStop { Stopped = isStopped, By = by, Reason = reason, AtMs = nowMs };

        // Pressing the button again must not let the programs go.
        stop.IncludesPrograms = isStopped && (includePrograms || ReadStop().IncludesPrograms);
        sql.Execute(
            "INSERT INTO agent_stop (id, record) VALUES (1, @p0) ON CONFLICT (id) DO UPDATE SET record = @p0",
            stop.ToByteArray());
        log.Append(new()
        {
            Kind = isStopped ? DecisionLogKind.EmergencyStop : DecisionLogKind.Resumed,
            By = by,
            Detail = stop.IncludesPrograms ? $"{reason} (programs included)".TrimStart() : reason,
        });
        return stop;
    }
}
