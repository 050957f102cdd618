# CPack runs this between the installation and the archive.
execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/bundle.sh ${CPACK_TEMPORARY_DIRECTORY}${CPACK_PACKAGING_INSTALL_PREFIX}
                        ${CPACK_FAULTLINE_ENVIRONMENT}
                COMMAND_ERROR_IS_FATAL ANY)
