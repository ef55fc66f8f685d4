namespace Vivim.Actors.Tasks;

/// <summary>Marks the messages that <see cref="Workers.WorkerSerializer"/> serializes.</summary>
public interface IWorkerForm;
