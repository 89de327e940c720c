/*
 * A JVM agent that denies the first start of each thread, as the kernel does at the task limit. Threads whose names
 * differ only in digits, or after a slash, count as one.
 *
 *   cc -O2 -Wall -shared -fPIC -I$JAVA_HOME/include -I$JAVA_HOME/include/linux -o threadfaults threadfaults.c
 *   java -agentpath:/path/threadfaults=FILE ...
 *
 * The agent appends each denied name to FILE as one line, and never denies a name that FILE contains.
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <dlfcn.h>
#include <jvmti.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MAX_NAME_BYTES 256

static const char *file_name;
static void (*start_thread)(JNIEnv *, jobject);
static pthread_mutex_t file_lock = PTHREAD_MUTEX_INITIALIZER;

static void name_line(JNIEnv *env, jobject thread, char line[MAX_NAME_BYTES])
{
    jclass type = (*env)->GetObjectClass(env, thread);
    jstring name = (*env)->CallObjectMethod(env, thread, (*env)->GetMethodID(env, type, "getName", "()Ljava/lang/String;"));
    const char *text = (*env)->GetStringUTFChars(env, name, NULL);
    size_t length = 0;

    for (const char *c = text; *c && *c != '/' && length < MAX_NAME_BYTES - 2; c++)
        if (!isdigit((unsigned char)*c))
            line[length++] = *c;
    strcpy(line + length, "\n");
    (*env)->ReleaseStringUTFChars(env, name, text);
}

/* Appends the line unless the file contains it. Returns whether it was new. */
static int add_line(const char *line)
{
    char known[MAX_NAME_BYTES];
    int is_new = 1;

    pthread_mutex_lock(&file_lock);
    FILE *file = fopen(file_name, "a+e");
    if (!file) {
        perror(file_name);
        abort();
    }
    while (fgets(known, sizeof known, file))
        is_new = is_new && strcmp(known, line) != 0;
    if (is_new)
        fputs(line, file);
    fclose(file);
    pthread_mutex_unlock(&file_lock);
    return is_new;
}

static void JNICALL start_or_deny(JNIEnv *env, jobject thread)
{
    char line[MAX_NAME_BYTES];

    name_line(env, thread, line);
    if (add_line(line))
        (*env)->ThrowNew(env, (*env)->FindClass(env, "java/lang/OutOfMemoryError"),
                         "unable to create native thread: possibly out of memory or process/resource limits reached");
    else
        start_thread(env, thread);
}

static void JNICALL replace_start(jvmtiEnv *jvmti, JNIEnv *env, jthread thread)
{
    JNINativeMethod method = { "start0", "()V", start_or_deny };

    start_thread = dlsym(RTLD_DEFAULT, "JVM_StartThread");
    if (!start_thread || (*env)->RegisterNatives(env, (*env)->FindClass(env, "java/lang/Thread"), &method, 1) != JNI_OK) {
        fprintf(stderr, "threadfaults: cannot replace Thread.start0 in this JVM\n");
        abort();
    }
}

JNIEXPORT jint JNICALL Agent_OnLoad(JavaVM *vm, char *options, void *reserved)
{
    jvmtiEnv *jvmti;
    jvmtiEventCallbacks callbacks = { .VMInit = replace_start };

    if (!options || (*vm)->GetEnv(vm, (void **)&jvmti, JVMTI_VERSION_1_2) != JNI_OK)
        return JNI_ERR;
    file_name = strdup(options);
    (*jvmti)->SetEventCallbacks(jvmti, &callbacks, sizeof callbacks);
    return (*jvmti)->SetEventNotificationMode(jvmti, JVMTI_ENABLE, JVMTI_EVENT_VM_INIT, NULL);
}
